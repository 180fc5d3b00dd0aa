#include "kafka/verdict/breach_trace.h"

#include "scenarios/json/json_edits.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"

namespace scenarios {
namespace {

std::vector<std::string> texts_of_list(const Value& list) {
  std::vector<std::string> texts;
  texts.reserve(list.items.size());
  for (const Value& item : list.items) texts.push_back(item.text);
  return texts;
}

}  // namespace

std::optional<BreachTrace> read_breach_trace(const std::string& text) {
  const Source source("", text);
  Problems problems(source);
  const Value root = parse_json(problems).value_or(Value{});
  if (!root.is_object() || root.find("rows") == nullptr) return std::nullopt;
  BreachTrace trace{.subjects = texts_of_list(part_or_null(root, "subjects")),
                    .wrong_at = {part_or_null(root, "wrong_us").integer},
                    .end = {part_or_null(root, "end_us").integer},
                    .has_requests = part_or_null(root, "has_requests").boolean};
  for (const Value& row : part_or_null(root, "rows").items) {
    const PlayEvent event{
        {part_or_null(row, "at_us").integer}, part_or_null(row, "who").text, part_or_null(row, "what").text};
    trace.rows.push_back({event, part_or_null(row, "is_shown").boolean});
  }
  if (const Value* exception = root.find("exception"); exception != nullptr && exception->is_object()) {
    trace.exception = {{part_or_null(*exception, "at_us").integer},
                       part_or_null(*exception, "who").text,
                       texts_of_list(part_or_null(*exception, "lines"))};
  }
  return trace;
}

}  // namespace scenarios
