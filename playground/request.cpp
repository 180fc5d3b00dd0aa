#include "playground/request.h"

#include <utility>

namespace playground {

scenarios::Problem problem_without_place(std::string_view code, std::string message, std::string hint) {
  scenarios::Problem problem;
  problem.code = code;
  problem.message = std::move(message);
  problem.hint = std::move(hint);
  return problem;
}

std::string_view text_member(const scenarios::Value& request, std::string_view key) {
  const scenarios::Value* member = request.find(key);
  return member != nullptr && member->is_string() ? std::string_view(member->text) : std::string_view();
}

void write_problems(reports::JsonWriter& json, std::string_view key, const ProblemList& problems) {
  json.key(key);
  json.begin_array();
  for (const scenarios::Problem& problem : problems) {
    json.begin_object();
    json.member("line", problem.line);
    json.member("column", problem.column);
    json.member("width", problem.width);
    json.member("code", problem.code);
    json.member("problem", problem.message);
    json.member("hint", problem.hint);
    json.end_object();
  }
  json.end_array();
}

}  // namespace playground
