// `same_outcome FIRST SECOND` compares two recordings of one scenario with the judge of `rehearse`. It prints each
// difference, and exits with 1 if there is any.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

#include "reports/conform/outcome_words.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/text_file.h"
#include "scenarios/recording/recordings.h"
#include "sim/replay/outcome_judge.h"

namespace {

std::optional<sim::Recording> recording_in(const std::string& path) {
  const scenarios::Result<std::string> text = scenarios::read_file(path, scenarios::kTextBytesMax);
  return text.value ? scenarios::load_recording(path, *text.value, "").value : std::nullopt;
}

}  // namespace

int main(int count, char** words) {
  const std::vector<std::string> paths(words + 1, words + count);
  const std::optional<sim::Recording> first = paths.size() == 2 ? recording_in(paths[0]) : std::nullopt;
  const std::optional<sim::Recording> second = first ? recording_in(paths[1]) : std::nullopt;
  if (!first || !second) {
    fmt::print(stderr, "same_outcome needs two valid recordings\n");
    return 2;
  }
  const sim::OutcomeComparison comparison =
      sim::OutcomeJudge(first->setup, sim::LossSizes::compared)
          .compare(sim::outcome_of(first->setup, first->observed), sim::outcome_of(second->setup, second->observed));
  for (const sim::OutcomeDifference& difference : comparison.differences)
    fmt::print("{}\n", reports::difference_text(difference, first->setup.config, "the second recording"));
  return comparison.agrees() ? 0 : 1;
}
