// The command line of `why`.
#pragma once

#include <string>
#include <vector>

#include "cli/arguments/shared_options.h"
#include "cli/kafka/rehearsed_file.h"
#include "sim/run/experiment/summary.h"

namespace cli {

struct WhyArguments {
  RunArguments run;             // has one file
  RehearseArguments kafka;      // of --on-kafka
  std::string event;            // number, fact, "fact:2", invariant, "violation"
  std::string format = "text";  // text, mermaid, dot or json
  bool has_no_remedies = false;
  std::vector<std::string> repeat_options;
  std::string preface;                  // says which moment of a window is explained
  const sim::Summary* range = nullptr;  // of that window
};

void add_why_options(Options& options, WhyArguments& why);
Wrong read_why(const Texts& texts, WhyArguments& why);

// The fact "record_lost" belongs to the episode "records_lost".
std::string episode_name_of(std::string event);

}  // namespace cli
