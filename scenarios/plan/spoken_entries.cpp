#include "scenarios/plan/spoken_entries.h"

#include <algorithm>
#include <array>

#include "scenarios/json/value_tree.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/spoken_parts.h"

namespace scenarios {
namespace {

Result<std::string> json_of_fault(std::string_view words) {
  if (words.starts_with('{')) return {std::string(words), {}, {}};
  Result<std::string> json = spoken::members_of_fault(words);
  if (json.value) json.value = "{" + *json.value + "}";
  return json;
}

std::string example_for(EntryKind kind, std::string_view words) {
  return kind == EntryKind::fault ? spoken::example_of_fault(words) : spoken::example_of_expectation(words);
}

// Some mistakes are mended in the cluster, which a file writes in JSON and the command line in options.
bool advise_on_cluster(Problem& problem) {
  struct ClusterHint {
    std::string_view part, typed;
  };
  constexpr auto kHints = std::to_array<ClusterHint>({
      {R"(add "racks")", "add --racks 3"},
      {R"(add "mode")", R"(write "controller", or add --mode kraft)"},
      {R"(leave out "mode")", R"(write "controllers", or add --mode zookeeper)"},
      {R"("kraft.version": 1)", "use Kafka 3.9 or later, with --set kraft.version=1"},
      {R"(raise "until")", R"(raise --until, or lower "every")"},
  });
  for (const ClusterHint& row : kHints) {
    if (problem.hint.find(row.part) == std::string::npos) continue;
    if (problem.line == 0) problem.hint = row.typed;
    return true;
  }
  return false;
}

void advise_in_words(EntryKind kind, const std::string& words, const sim::Plan& plan, Problem& problem) {
  if (advise_on_cluster(problem)) return;
  // The hint for a missing member begins like this: add "by": "100ms"
  const std::vector<std::string_view> quoted = spoken::split(problem.hint, "\"");
  if (problem.code != "missing-key" || quoted.size() < 4 || quoted[2] != ": ")
    return spoken::put_in_words(problem, words, example_for(kind, words));
  problem.hint = kind == EntryKind::fault
                     ? spoken::write_one_of({words + " " + std::string(quoted[1]) + " " + std::string(quoted[3])})
                     : spoken::write_one_of({words + " at " + spelled_time(plan.until), "always " + words});
}

}  // namespace

Result<Value> object_of_words(EntryKind kind, const Value& words) {
  const std::string text(spoken::bare(words.text));
  const Result<std::string> json = kind == EntryKind::fault ? json_of_fault(text) : json_of_expectation(text);
  if (!json.value) return {{}, json.errors, {}};
  const Source source("", *json.value);
  Problems problems(source);
  Result<Value> object = problems.finish(parse_json(problems).value_or(Value{}));
  if (!object.value) {
    const std::string hint =
        text.starts_with('{') ? sentences_of({object.errors.front()}) : spoken::write_one_of({example_for(kind, text)});
    const char* noun = kind == EntryKind::fault ? " is not one fault" : " is not one expectation";
    return {{}, spoken::wrong(spoken::in_quotes(text) + noun, hint).errors, {}};
  }
  move_to(*object.value, words);
  object.value->text = text;
  return object;
}

void expand_words(Value& scenario) {
  for (Member& list : scenario.members) {
    if (list.key != "faults" && list.key != "expect") continue;
    if (list.value.items.size() > std::max(kFaultsMax, kExpectationsMax)) continue;  // the reader refuses the list
    for (Value& entry : list.value.items) {
      if (!entry.is_string()) continue;
      Result<Value> object = object_of_words(list.key == "faults" ? EntryKind::fault : EntryKind::expectation, entry);
      if (object.value) entry = *std::move(object.value);
    }
  }
}

void read_entry(EntryKind kind, const Value& entry, const sim::Plan& plan, Problems& problems,
                const std::function<void(const Value&, Problems&)>& read) {
  if (entry.is_string()) {
    const Result<Value> object = object_of_words(kind, entry);
    if (object.value) return read_entry(kind, *object.value, plan, problems, read);
    const Problem& mistake = object.errors.front();
    return problems.error(mistake.code, entry, mistake.message, mistake.hint);
  }
  if (!is_from_words(entry) || entry.text.starts_with('{')) return read(entry, problems);
  Problems own(problems.source());
  read(entry, own);
  Result<int> found = own.finish(0);
  for (Problem& warning : found.warnings) problems.add(std::move(warning));
  if (found.ok()) return;
  // A play drops the model's refusal, so any other mistake comes first.
  const auto mistake = std::ranges::find_if(found.errors, [](const Problem& one) { return one.code != kNeedsKafka; });
  if (mistake == found.errors.end()) return problems.add(std::move(found.errors.front()));
  advise_in_words(kind, entry.text, plan, *mistake);
  problems.add(std::move(*mistake));
}

}  // namespace scenarios
