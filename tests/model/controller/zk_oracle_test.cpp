// Compares the controller of ZooKeeper mode with transcripts of Kafka's KafkaController (tests/oracle/README.md).
// leave_out_known_differences names everything in a transcript that is not compared.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "model/rules/rules.h"
#include "tests/support/model/controller/replayed_controllers.h"
#include "tests/support/model/transcripts.h"

namespace zk_oracle_test {
namespace {

using model::test::ControllerOutcome;
using model::test::ReplayedControllers;
using tests::Json;

struct History {
  std::string name;
  std::string version;
  std::vector<Json> operations;
};

std::vector<History> read_histories() {
  std::vector<History> histories;
  for (const std::string& path : tests::transcripts("zk-")) {
    std::ifstream file(path);
    for (std::string text; std::getline(file, text);) {
      Json line = Json::parse(text);
      if (line.contains("seed")) {
        histories.push_back({path + ", seed " + line["seed"].dump(), line["kafka"].text(), {}});
      } else {
        histories.back().operations.push_back(std::move(line));
      }
    }
  }
  return histories;
}

ControllerOutcome kafka_outcome(const Json& line) {
  ControllerOutcome outcome;
  if (const Json* got = line.find("got")) outcome.got = got->text();
  if (const Json* round_trips = line.find("round-trips")) outcome.round_trips = round_trips->integer();
  if (const Json* stored = line.find("stored")) {
    for (const Json& change : *stored) outcome.stored.push_back(change.text());
  }
  if (const Json* active = line.find("active")) {
    for (const Json& id : *active) outcome.active.push_back(id.integer());
  }
  if (const Json* to = line.find("to")) {
    for (const auto& [id, numbers] : to->members()) {
      for (const Json& number : numbers) outcome.requests[id].push_back(line["requests"][number.index()].text());
    }
  }
  return outcome;
}

// Edits the controller's first UpdateMetadata that has partitions. Broker ids have one digit.
void omit_dead_partitions(std::vector<std::string>& requests, const std::string& controller) {
  const auto first = std::find_if(requests.begin(), requests.end(), [&](const std::string& request) {
    return request.starts_with(controller) && request.find("UpdateMetadata") != std::string::npos &&
           request.find(';') != std::string::npos;
  });
  if (first == requests.end()) return;
  std::istringstream parts(*first);
  std::getline(parts, *first, ';');
  std::string live = first->substr(first->find('[') + 1);
  std::erase_if(live, [](char c) { return c == ',' || c == ']'; });
  for (std::string item; std::getline(parts, item, ';');) {
    if (item.find_first_of(live, item.rfind('[')) != std::string::npos) *first += ";" + item;
  }
  if (first->find(';') == std::string::npos) requests.erase(first);
}

void leave_out_known_differences(const Json& line, ControllerOutcome& kafka, ControllerOutcome& ours) {
  const std::string& name = line["do"].text();
  // Kafka reads an accepted ISR change back.
  if (name == "alter-partition" && !kafka.stored.empty()) --kafka.round_trips;
  // Kafka watches each new broker's znode, and a new controller reads znodes that the model does not have. For
  // allow-unclean, the model also reads the offline partitions of other topics.
  if (name == "see-brokers" || name == "take-over" || line.contains("meanwhile") || name == "allow-unclean")
    kafka.round_trips = ours.round_trips;
  // The model reports only the refusal of a reassignment, not how an accepted request ends.
  if (name == "reassign" && (kafka.got == "none" || kafka.got == "unknown_server_error")) kafka.got.clear();
  // Both refuse to stop a broker that they do not know, but with different errors.
  if (name == "stop" && kafka.got == "unknown_server_error") kafka.got = "broker_not_available";
  // A new controller's first announcement of states omits partitions without a live replica. The model includes them.
  const Json& last = line.contains("meanwhile") ? line["meanwhile"].items().back() : line;
  if (last["do"].text() == "take-over") {
    for (auto& [id, requests] : ours.requests) omit_dead_partitions(requests, "b" + last["at"].dump());
  }
  // Kafka rebalances with a read, a write and a batch of requests for each preferred leader. The model has one for all.
  if (name == "rebalance" && kafka.round_trips > 2) {
    std::sort(kafka.stored.begin(), kafka.stored.end());
    kafka.requests = ours.requests;
    kafka.round_trips = 2;
  }
}

std::string text_of(const ControllerOutcome& outcome) {
  std::string text = "got '" + outcome.got + "', " + std::to_string(outcome.round_trips) + " round trips, active:";
  for (const std::int64_t id : outcome.active) text += " " + std::to_string(id);
  for (const std::string& change : outcome.stored) text += "\n  stored " + change;
  for (const auto& [id, requests] : outcome.requests) {
    for (const std::string& request : requests) text.append("\n  to ").append(id).append(": ").append(request);
  }
  return text;
}

// Enumerates the model's random choices. Kafka takes replicas offline in hash order, for which the model draws an
// order.
class ChoiceSequences {
 public:
  model::Choices choices() {
    return {[](void* self, std::uint32_t n) { return static_cast<ChoiceSequences*>(self)->pick(n); }, this};
  }
  // Returns false after the last sequence.
  bool advance() {
    used_ = 0;
    while (!picks_.empty() && picks_.back() == 0) picks_.pop_back();
    if (picks_.empty()) return false;
    --picks_.back();
    return true;
  }

 private:
  std::uint32_t pick(std::uint32_t n) {
    if (used_ == picks_.size()) picks_.push_back(n - 1);
    return picks_[used_++];
  }

  std::vector<std::uint32_t> picks_;
  std::size_t used_ = 0;
};

// Applies the operation with choices that give Kafka's outcome. If there are none, describes the difference.
std::string follow(ReplayedControllers& cluster, const Json& line) {
  const ReplayedControllers before = cluster;
  for (ChoiceSequences sequences;; cluster = before) {
    ControllerOutcome ours = cluster.apply(line, sequences.choices());
    ControllerOutcome kafka = kafka_outcome(line);
    leave_out_known_differences(line, kafka, ours);
    if (text_of(ours) == text_of(kafka)) return "";
    if (!sequences.advance()) return line["do"].text() + "\nKafka: " + text_of(kafka) + "\nmodel: " + text_of(ours);
  }
}

// Returns an empty string if the model agrees with the whole history.
std::string first_difference(const History& history, const model::Defect* defect = nullptr) {
  model::Rules rules = model::find_profile(history.version.substr(0, history.version.rfind('.')))->rules;
  if (defect != nullptr) defect->plant(rules);
  ReplayedControllers cluster(rules);
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const std::string difference = follow(cluster, history.operations[i]);
    if (!difference.empty()) return history.name + ", operation " + std::to_string(i + 1) + ": " + difference;
  }
  return "";
}

}  // namespace

TEST_CASE("the ZooKeeper controller stores the states and sends the requests that Kafka's controller does") {
  const std::vector<History> histories = read_histories();
  REQUIRE(histories.size() >= 20);
  for (const History& history : histories) CHECK(first_difference(history) == "");
}

// isr-notifications-kept is missing, because the brokers of Kafka 3.9 write no ISR notifications.
TEST_CASE("each planted defect of the ZooKeeper controller differs from Kafka's transcripts") {
  const std::vector<History> histories = read_histories();
  for (const std::string name : {"controller-epoch-skips",
                                 "controller-epoch-reused",
                                 "election-keeps-leader-epoch",
                                 "leader-epoch-from-controller-epoch",
                                 "no-epoch-bump-on-removal",
                                 "one-step-failover",
                                 "election-outside-isr",
                                 "elected-leader-not-in-isr",
                                 "last-isr-member-removed",
                                 "new-partition-isr-all-live",
                                 "reassignment-completes-at-once",
                                 "removed-replicas-stay-in-isr",
                                 "isr-admits-inactive",
                                 "isr-write-unchecked",
                                 "repeated-isr-change-refused",
                                 "failover-announces-brokers-late",
                                 "bounced-broker-keeps-roles",
                                 "new-target-deletes-original-replicas",
                                 "failover-forgets-removing-replicas",
                                 "vacancy-ignored",
                                 "broker-failure-ignored",
                                 "no-preferred-election",
                                 "reassignment-not-resumed"}) {
    CAPTURE(name);
    const model::Defect* defect = model::find_defect(name);
    REQUIRE(defect != nullptr);
    CHECK(
        model::has_any(histories, [&](const History& history) { return !first_difference(history, defect).empty(); }));
  }
}

}  // namespace zk_oracle_test
