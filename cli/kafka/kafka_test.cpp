#include "cli/kafka/kafka_test.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "cli/kafka/kafka_plays.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "kafka/verdict/kafka_suite.h"
#include "reports/test/kafka_text.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/plan/release.h"

namespace cli {
namespace {

struct KafkaSuite {
  std::vector<std::string> files;  // empty: standard error has said why
  std::string left_out;            // whole lines about the scenarios that need a later release
};

KafkaSuite kafka_suite_for(const RunArguments& run) {
  const std::string folder = built_in_folder("kafka");
  if (folder.empty()) {
    print_error(fmt::format("fencepost test: scenarios/kafka is missing; {}\n", kDataHint));
    return {};
  }
  const std::string version = scenarios::played_version_of(run.version);
  KafkaSuite suite;
  std::vector<std::string> later;
  for (const std::string& file : find_scenarios({folder}).files) {
    const std::string name = name_of(file);
    std::error_code error;
    const bool is_at_top = std::filesystem::equivalent(std::filesystem::path(file).parent_path(), folder, error);
    if (!is_at_top || !scenarios::has_mode_of_scenario(name, version, run.mode)) continue;
    if (const std::string_view since = scenarios::later_release_for(name, version); !since.empty()) {
      later.push_back(fmt::format("{} (since {})", name, since));
    } else {
      suite.files.push_back(file);
    }
  }
  std::stable_partition(suite.files.begin(), suite.files.end(),
                        [](const std::string& file) { return !name_of(file).starts_with("bug-"); });
  if (!later.empty()) {
    suite.left_out = reports::with_broken_lines(
        "left out, because Kafka added their behaviour later: " + reports::joined(later, ", ") + "\n", columns());
  }
  if (suite.files.empty())
    print_error(fmt::format("fencepost test: the suite has nothing for this mode of Kafka {}\n", version));
  return suite;
}

}  // namespace

KafkaTestResult test_on_kafka(const RehearseArguments& arguments, const std::vector<std::string>& files,
                              KafkaTestOptions options) {
  const KafkaSuite suite = options.has_suite ? kafka_suite_for(arguments.run) : KafkaSuite{};
  if (options.has_suite && suite.files.empty()) return {.exit = kUsage};
  if (!options.prints_text) print_error(suite.left_out);
  std::vector<std::string> paths = suite.files;
  paths.insert(paths.end(), files.begin(), files.end());
  KafkaCases cases = load_kafka_cases(arguments, paths);
  if (cases.exit != kGood) return {.exit = cases.exit};
  for (std::size_t i = 0; i < suite.files.size(); ++i) cases.all[i].kafka.is_in_suite = true;
  for (KafkaCase& one : cases.all) try_other_moments(one, arguments.run);
  const bool is_quiet = arguments.run.quiet, colour = is_coloured(arguments.run.colour);
  const auto report = [&](KafkaCase& one) {
    conclude_case(one, arguments, "test");
    if (!options.prints_text) return true;
    return print(is_quiet ? reports::quiet_text_of_scenario(one.tested, colour, columns(), paths.size() == 1)
                          : reports::text_of_scenario(one.tested, colour, columns()));
  };
  // Whoever adds a logger wants to read the logs, even after a pass.
  const auto judge = [&](KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
    if (add_kafka_play(one, judge_kafka_play(one, evidence), evidence, folder)) return true;
    if (!arguments.logs.empty()) one.kafka.folders.push_back(folder);
    return !arguments.logs.empty();
  };
  KafkaTestResult result{.exit = play_kafka_cases(cases, arguments, {judge, report})};
  for (KafkaCase& one : cases.all) result.scenarios.push_back(std::move(one.tested));
  // The suite is meant to observe every invariant, whereas one scenario never does.
  if (arguments.run.verbose || (options.has_suite && !is_quiet))
    result.text = suite.left_out + reports::text_of_unobserved(result.scenarios, columns());
  result.text += reports::text_of_kafka_totals(result.scenarios);
  return result;
}

}  // namespace cli
