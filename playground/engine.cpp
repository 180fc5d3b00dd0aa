#include "playground/engine.h"

#include <array>
#include <optional>
#include <vector>

#include "playground/advice_requests.h"
#include "playground/catalogue.h"
#include "playground/lesson_requests.h"
#include "playground/request.h"
#include "playground/run_requests.h"
#include "playground/scenario_limits.h"
#include "scenarios/json/long_strings.h"
#include "scenarios/json/suggest.h"

namespace playground {
namespace {

struct Request {
  std::string_view ask;
  Answerer answerer = nullptr;
};
constexpr auto kRequests = std::to_array<Request>({
    {"advice", answer_advice},
    {"catalogue", answer_catalogue},
    {"compare", answer_compare},
    {"judge", answer_judge},
    {"lesson", answer_lesson},
    {"measure", answer_measure},
    {"range", answer_range},
    {"run", answer_run},
    {"sheet", answer_sheet},
    {"why", answer_why},
});

// A request holds at most two texts, and JSON needs at most six bytes to escape one byte.
constexpr std::size_t kRequestBytesMax = 16 * kScenarioBytesMax;

ProblemList dispatch(Session& session, std::string_view text, reports::JsonWriter& json) {
  if (text.size() > kRequestBytesMax) return check_text_size(text);
  const scenarios::Source source("request", text);
  scenarios::Problems problems(source);
  const std::optional<scenarios::Value> request = scenarios::parse_json_with_long_strings(problems, kRequestBytesMax);
  if (!request || problems.has_errors()) {
    // A place in the request would be mistaken for a place in the scenario.
    const std::string reason = problems.finish(0).errors.front().message;
    return {problem_without_place("bad-request", "The request cannot be read: " + reason)};
  }
  const std::string_view ask = text_member(*request, "ask");
  std::vector<std::string_view> known;
  for (const Request& row : kRequests) {
    if (row.ask == ask) return row.answerer(*request, session, json);
    known.push_back(row.ask);
  }
  return {problem_without_place("bad-request", "The engine does not know this request.",
                                scenarios::did_you_mean_or_list(ask, known, "known"))};
}

}  // namespace

std::string answer(Session& session, std::string_view request) {
  std::string answered;
  reports::JsonWriter json(answered);
  json.begin_object();
  const ProblemList problems = dispatch(session, request, json);
  if (problems.empty()) {
    json.end_object();
    return answered;
  }
  std::string refused;
  reports::JsonWriter refusal(refused);
  refusal.begin_object();
  write_problems(refusal, "problems", problems);
  refusal.end_object();
  return refused;
}

}  // namespace playground
