// `test --on-kafka`: plays scenarios on Kafka's code with a virtual clock, and judges them without the model.
#pragma once

#include <string>
#include <vector>

#include "cli/kafka/rehearsed_file.h"
#include "reports/test/test_report.h"

namespace cli {

struct KafkaTestOptions {
  bool has_suite = false;    // the scenarios of scenarios/kafka come before the given files
  bool prints_text = false;  // each scenario's lines, as soon as its plays have ended
};

struct KafkaTestResult {
  std::vector<reports::TestedScenario> scenarios{};
  std::string text{};  // the last lines
  int exit = kGood;    // other than 0: there is no verdict, and standard error has said why
};

// A play that does not pass keeps its folder below `arguments.out`.
KafkaTestResult test_on_kafka(const RehearseArguments& arguments, const std::vector<std::string>& files,
                              KafkaTestOptions options);

}  // namespace cli
