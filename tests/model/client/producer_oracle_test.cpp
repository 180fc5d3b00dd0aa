// A producer against Kafka's own: what tests/oracle/run asked of a released Kafka is asked of the model, which must
// send the same batches at the same time and tell the application the same. tests/oracle/README.md says how a
// transcript is made.
#include <algorithm>
#include <cstddef>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/client/asked_producer.h"
#include "tests/support/model/transcripts.h"

namespace producer_oracle_test {

using namespace model;
using namespace model::test::producing;
using tests::transcripts;

namespace {

// What a transcript says of the outcomes: "12 p0 4..5 none".
Outcomes outcomes_of(const Json& done) {
  Outcomes outcomes;
  for (const Json& each : done) {
    std::istringstream in(each.text());
    std::int64_t at = 0, partition = 0, first = 0, last = 0;
    char skipped = 0;
    std::string error;
    in >> at >> skipped >> partition >> first >> skipped >> skipped >> last >> error;
    for (std::int64_t record = first; record <= last; ++record) outcomes[{at, partition, record}] = known_error(error);
  }
  return outcomes;
}
std::string text_of(const Outcomes& outcomes) {
  std::string text;
  for (const auto& [what, error] : outcomes) {
    const auto& [at, partition, record] = what;
    text += (text.empty() ? "" : ", ") + std::to_string(at) + " p" + std::to_string(partition) + " " +
            std::to_string(record) + " " + error;
  }
  return text;
}
// "12 to 3: ..." in the order of the model's.
Json in_order(const Json& sent) {
  Json::Items texts = sent.items();
  const auto key = [](const Json& each) {
    std::istringstream in(each.text());
    std::int64_t at = 0, broker = 0;
    std::string to;
    in >> at >> to >> broker;
    return std::pair(at, broker);
  };
  std::stable_sort(texts.begin(), texts.end(), [&](const Json& a, const Json& b) { return key(a) < key(b); });
  return texts;
}

// Where the model does something else than Kafka did, for the first time in a history.
struct Difference {
  std::string seed;
  std::size_t operation = 0;  // from 1
  std::string text;
};
struct Compared {
  std::size_t operations = 0, agreed = 0;  // agreed: before the first difference of each history
  std::map<std::string, int> ended;        // before their end, by what the model leaves out on purpose
  std::vector<Difference> differences;
};

// One history after the other, line by line.
class Comparison {
 public:
  explicit Comparison(const Rules* rules) : rules_(rules) {}
  void read(const Json& line) {
    if (const Json* seed = line.find("seed")) {
      asked_.emplace(line, rules_ != nullptr ? *rules_ : rules_of(line));
      seed_ = seed->dump();
      operation_ = 0;
      wants_metadata_ = false;
      ended_ = false;
      return;
    }
    // Before KIP-360 it depends on the log's start what comes next. The model's logs all start at 0.
    const bool is_forgotten = asked_ && asked_->has_new_ids() && line.contains("got") && has_log_moved(line["got"]);
    if ((line.contains("uncaught") || is_forgotten) && !ended_) {
      ++compared.ended[is_forgotten ? "a broker before KIP-360 has forgotten the producer" : "Kafka throws at itself"];
      ended_ = true;
    }
    if (ended_) return;
    ++operation_;
    ++compared.operations;
    if (!asked_) return;
    const std::string text = differences(line);
    if (text.empty()) {
      ++compared.agreed;
      return;
    }
    if (asked_->kafka_has_mistaken_a_batch()) {
      ++compared.ended["Kafka takes one batch for another"];
    } else {
      compared.differences.push_back({seed_, operation_, line.dump() + text});
    }
    asked_.reset();
  }
  Compared compared;

 private:
  std::string differences(const Json& line) {
    const auto listed = [&](std::string_view key) { return line.contains(key) ? line[key] : Json::array(); };
    if (const Json* wants = line.find("wants-metadata")) wants_metadata_ = std::get<bool>(wants->value);
    asked_->ask(line);
    return differing("to", listed("to").dump(), asked_->chosen().dump()) +
           differing("sent", in_order(listed("sent")).dump(), asked_->sent().dump()) +
           differing("done", text_of(outcomes_of(listed("done"))), text_of(asked_->outcomes())) +
           differing("wants metadata", wants_metadata_ ? "yes" : "no", asked_->wants_metadata() ? "yes" : "no");
  }
  static std::string differing(const char* what, const std::string& kafka, const std::string& model) {
    if (kafka == model) return "";
    return std::string("\n  ") + what + "\n    kafka " + kafka + "\n    model " + model;
  }

  const Rules* rules_;
  std::optional<AskedProducer> asked_;
  std::string seed_;
  std::size_t operation_ = 0;
  bool wants_metadata_ = false, ended_ = false;
};

// By the rules of the transcript's version, or by others.
Compared compare(const std::string& transcript, const Rules* rules = nullptr) {
  std::ifstream in(transcript);
  REQUIRE(in.good());
  Comparison comparison(rules);
  for (std::string text; std::getline(in, text);) comparison.read(Json::parse(text));
  return comparison.compared;
}

}  // namespace

// Made by `tests/oracle/run producer VERSION 1:20 100`.
TEST_CASE("a producer does what Kafka's does") {
  const std::vector<std::string> files = transcripts("producer-");
  REQUIRE(files.size() >= 5);
  for (const std::string& file : files) {
    CAPTURE(file);
    const Compared compared = compare(file);
    CHECK(compared.operations > 1'000);
    for (const auto& [why, histories] : compared.ended) MESSAGE(histories << " x " << why);
    for (const Difference& each : compared.differences) {
      FAIL_CHECK("seed " << each.seed << ", operation " << each.operation << ": " << each.text);
    }
  }
}

// Made by `tests/oracle/run partitioner VERSION 1:20 50`. Since KIP-794 it depends on the bytes of the records, and the
// model's are smaller than those of the transcripts.
TEST_CASE("records without a key go where Kafka's producer before KIP-794 puts them") {
  for (const std::string& file : transcripts("partitioner-")) {
    if (file.find("-2.") == std::string::npos) continue;
    CAPTURE(file);
    const Compared compared = compare(file);
    CHECK(compared.operations > 500);
    for (const Difference& each : compared.differences) {
      FAIL_CHECK("seed " << each.seed << ", operation " << each.operation << ": " << each.text);
    }
  }
}

TEST_CASE("a producer that decides otherwise is noticed, whichever rule it is") {
  const auto agrees = [](const char* version, void (*change)(Rules&)) {
    Rules rules = find_profile(version)->rules;
    change(rules);
    return compare("tests/oracle/producer-" + std::string(version) + ".jsonl", &rules).differences.empty();
  };
  CHECK(agrees("3.9.1", [](Rules&) {}));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.sequence_recovery = SequenceRecovery::new_epoch; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.sequence_recovery = SequenceRecovery::new_producer_id; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.new_leader_ends_retry_backoff = false; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.refusals_name_new_leader = false; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.drain_turns_by_broker = false; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.expired_batches_are_done = false; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.batches_have_delivery_timeout = false; }));
  CHECK_FALSE(agrees("3.9.1", [](Rules& r) { r.leaderless_partitions_renew_metadata = false; }));
  CHECK_FALSE(agrees("2.1.1", [](Rules& r) { r.error_of_timed_out_request = ErrorCode::request_timed_out; }));
}

}  // namespace producer_oracle_test
