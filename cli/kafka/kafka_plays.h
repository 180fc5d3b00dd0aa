// Plays the scenarios of `run --on-kafka` and `test --on-kafka` on Kafka's code, with a virtual clock.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/kafka/kafka_case.h"
#include "cli/kafka/player.h"

namespace cli {

struct KafkaCases {
  std::vector<KafkaCase> all{};  // with the player's refusals
  Player player{};
  int exit = kGood;  // other than 0: nothing can be played, and standard error has said why
};
// This call starts no Kafka.
KafkaCases load_kafka_cases(const RehearseArguments& arguments, const std::vector<std::string>& paths);

// Both are called in the order of the cases and their seeds.
struct PlayHandlers {
  // Must call judge_kafka_play() and add_kafka_play(). Returns whether the play's folder stays.
  std::function<bool(KafkaCase&, const scenarios::PlayEvidence&, const std::string& folder)> on_play;
  // Follows the last play of a case, and comes for a case without plays too. False: the output cannot be written.
  std::function<bool(KafkaCase&)> on_case;
};
// The default cluster may get a lower rate (low_rate.h), and its case is then replaced.
// Each play gets a folder below `arguments.out`. A result other than 0 is the exit code of a command that has no
// verdict; standard error has said why.
int play_kafka_cases(KafkaCases& cases, const RehearseArguments& arguments, const PlayHandlers& handlers);

}  // namespace cli
