#include "tools/remedies/change_sentence.h"

#include <doctest/doctest.h>

#include <set>
#include <string>

namespace change_sentence_test {

using remedies::change_sentence, remedies::Proposal, remedies::proposal_of, remedies::Remedy, remedies::setting_option;

namespace {

Proposal lowering(const std::string& name, const std::string& key, std::int64_t ms) {
  return {.names = {name}, .options = {setting_option(key, ms)}};
}

}  // namespace

TEST_CASE("each change and each timeout of the catalogue has its own words") {
  std::set<std::string> sentences;
  for (const remedies::Change& change : remedies::changes()) sentences.insert(change_sentence(proposal_of(change.id)));
  CHECK(sentences.size() == remedies::changes().size());
  for (const remedies::Timeout& timeout : remedies::timeouts()) {
    const std::string key(timeout.key), sentence = change_sentence(lowering(key, key, 1500));
    CAPTURE(sentence);
    CHECK(sentence.find(key) == std::string::npos);
    CHECK(sentence.ends_with(" to 1.5 s."));
  }
}

TEST_CASE("each part of a combined change gets its own value") {
  const Proposal both = together(lowering("broker.session.timeout.ms", "broker.session.timeout.ms", 4000),
                                 lowering("session.timeout.ms", "consumer.session.timeout.ms", 6000));
  CHECK(change_sentence(both) ==
        "Set the brokers' session timeout to 4 s, and set the consumers' session timeout to 6 s.");
}

TEST_CASE("an upgrade names its release") {
  Proposal upgrade = proposal_of(Remedy::newer_kafka);
  upgrade.new_release = "4.0";
  CHECK(change_sentence(upgrade) == "Upgrade the brokers to Kafka 4.0.");
}

}  // namespace change_sentence_test
