#include "tools/cluster_files/readers/cluster_input.h"

#include <algorithm>
#include <utility>

#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

void drop_repeated(std::vector<Problem>& problems) {
  std::set<std::string> seen;
  std::erase_if(problems, [&](const Problem& problem) {
    const bool is_per_place =
        problem.severity == Problem::Severity::error || problem.code == "placeholder" || problem.code == "foreign-line";
    return !seen.insert(is_per_place ? headline_of(problem) : problem.message).second;
  });
}

}  // namespace

// A reader fixes the first few problems of a kind and tries again, so more of them would only hide the other kinds.
std::vector<Problem> few_of(std::vector<Problem> problems) {
  constexpr std::size_t kOfOneCodeMax = 6, kInAllMax = 12;
  std::vector<Problem> kept;
  std::optional<Problem> rest;
  std::map<std::string, std::size_t> counts;
  for (Problem& problem : problems) {
    const bool is_error = problem.severity == Problem::Severity::error;
    const std::size_t count = ++counts[problem.code];
    if (count == 1 || (count <= kOfOneCodeMax && kept.size() < kInAllMax)) {
      kept.push_back(std::move(problem));
    } else if (!rest) {
      problem.code = is_error ? "too-many-errors" : "too-many-warnings";
      problem.message = std::string("more ") + (is_error ? "errors" : "warnings") + " of these kinds are not shown";
      problem.hint.clear();
      rest = std::move(problem);
    }
  }
  if (rest) kept.push_back(std::move(*rest));
  return kept;
}

Reading::Reading(std::string file_name, std::string file_text)
    : name(std::move(file_name)), text(std::move(file_text)), source(name, text), problems(source) {}

InputLine line_of(const DescribedTopic& topic) { return {topic.problems->source().name(), topic.at.line}; }

InputLine line_of(const DescribedConfig& config) {
  const Source& source = config.problems->source();
  return {source.name(), source.position(config.key_begin).line};
}

InputLine InputPlace::line() const { return {file->name, end == 0 ? 0 : file->source.position(begin).line}; }

void InputPlace::error(std::string_view code, std::string message, std::string hint) const {
  file->problems.error(code, file->source.position(begin), end, std::move(message), std::move(hint));
}

void InputPlace::warning(std::string_view code, std::string message, std::string hint) const {
  file->problems.warning(code, file->source.position(begin), end, std::move(message), std::move(hint));
}

void InputPlace::unused_key(std::string message, std::string hint) const {
  file->problems.unused_key("not-modelled", file->source.position(begin), end, std::move(message), std::move(hint));
}

InputPlace place_in(Reading& file, std::string_view part) {
  const auto begin = static_cast<std::size_t>(part.data() - file.text.data());
  return {&file, begin, begin + part.size()};
}

std::string file_name_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  std::string name(slash == std::string_view::npos ? path : path.substr(slash + 1));
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20U || c == 0x7F; };
  std::replace_if(name.begin(), name.end(), is_control, '?');
  return name;
}

const StatedSetting* find_stated(const std::vector<StatedSetting>& settings, std::string_view key) {
  const auto found = std::ranges::find_if(settings, [&](const StatedSetting& one) { return one.property.key == key; });
  return found == settings.end() ? nullptr : &*found;
}

// A saved scenario must not depend on where the files lie, so the name has no more folders than it needs.
std::string ClusterInput::name_of(const InputLine& line) const {
  std::string name = file_name_of(line.file);
  for (std::size_t slash = line.file.rfind('/'); slash != std::string_view::npos && slash > 0;) {
    const std::string_view tail = line.file.substr(slash);
    const auto is_namesake = [&](const Reading& other) {
      return other.name != line.file && (other.name.ends_with(tail) || other.name == tail.substr(1));
    };
    if (std::ranges::none_of(readings, is_namesake)) break;
    name.insert(0, file_name_of(line.file.substr(0, slash)) + "/");
    slash = line.file.rfind('/', slash - 1);
  }
  return line.number == 0 ? name : name + ":" + std::to_string(line.number);
}

void ClusterInput::disagree(const InputLine& one, const InputLine& other, const std::string& subject,
                            std::string_view cure) {
  constexpr std::size_t kSubjectsMax = 8;
  if (disputed.size() == kSubjectsMax || !disputed.insert(subject).second) return;
  const auto named = [&](const InputLine& line) {
    return name_of(line) + (line.number == 0 ? " (which has no such line)" : "");
  };
  knowledge.not_understood.push_back(named(one) + " and " + named(other) + " disagree about " + subject + "; " +
                                     std::string(cure) + ".");
}

void ClusterInput::note_throttle(StandingThrottle setting) {
  if (is_throttle(setting)) knowledge.throttles.push_back(std::move(setting));
}

bool ClusterInput::has_errors() const {
  return !errors.empty() ||
         std::any_of(readings.begin(), readings.end(), [](const Reading& file) { return file.problems.has_errors(); });
}

void take_problems(ClusterInput& input, std::vector<Problem>& errors, std::vector<Problem>& warnings) {
  errors = std::move(input.errors);
  warnings = std::move(input.warnings);
  for (Reading& file : input.readings) {
    Result<int> found = file.problems.finish(0);
    for (auto [from, to] : {std::pair(&found.errors, &errors), std::pair(&found.warnings, &warnings)}) {
      for (Problem& problem : *from) {
        if (problem.code == "bad-value" && problem.hint.empty() && has_text(problem.source_line, " #"))
          problem.hint = "a comment needs a line of its own";
        remove_quotations(problem);
        to->push_back(std::move(problem));
      }
    }
  }
  drop_repeated(errors);
  drop_repeated(warnings);
}

}  // namespace scenarios
