// Kafka's history: which releases have a change, and what a release is without one.
#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "model/rules/changes.h"

namespace releases_test {

using namespace model;

namespace {

Release at(std::string_view number) {
  const auto release = release_of(number);
  REQUIRE(release);
  return *release;
}

Change since(std::string_view first, std::string_view second) {
  Change change;
  change.since = {first, second};
  return change;
}

std::vector<std::string_view> releases_of(const Change& change) {
  std::vector<std::string_view> numbers;
  for (const std::string_view number : change.since) {
    if (!number.empty()) numbers.push_back(number);
  }
  return numbers;
}

}  // namespace

TEST_CASE("a number is a release, or the last patch release") {
  CHECK(text_of(at("3.7")) == "3.7.2");
  CHECK(text_of(at("3.7.0")) == "3.7.0");
  CHECK(text_of(at("0.10.2")) == "0.10.2.2");
  CHECK(text_of(at("0.11.0.1")) == "0.11.0.1");
  CHECK(at("3.9.1") > at("3.9.0"));
  for (const char* unknown : {"", "3", "3.", "3.7.", "3.7.3", "3.7.-1", "3.7.1.0", "3.7.1 ", "2.55", "v3.7", "0.9.0"}) {
    CAPTURE(unknown);
    CHECK(!release_of(unknown));
  }
}

TEST_CASE("Confluent Platform has a Kafka of its own number") {
  const auto kafka_in = [](std::string_view number) {
    const auto release = release_of_confluent(number);
    return release ? text_of(*release) : "";
  };
  CHECK(kafka_in("5.0.0") == "2.0.0");
  CHECK(kafka_in("5.5.1") == "2.5.1");
  CHECK(kafka_in("6.0") == "2.6.3");
  CHECK(kafka_in("7.3.1") == "3.3.1");
  CHECK(kafka_in("7.6") == "3.6.2");
  CHECK(kafka_in("8.0.0") == "4.0.0");
  for (const char* unknown : {"", "4.1", "5", "5.x", "9.0", "7.99"}) {
    CAPTURE(unknown);
    CHECK(kafka_in(unknown) == "");
  }
}

TEST_CASE("a fix that landed in several branches is in each from its own release on") {
  const Change fix = since("3.3.2", "3.4.0");
  CHECK(!has(at("3.2.3"), fix));
  CHECK(!has(at("3.3.1"), fix));
  CHECK(has(at("3.3.2"), fix));
  CHECK(has(at("3.4.0"), fix));
  CHECK(has(at("3.9"), fix));
  const Change gap = since("2.0.1", "2.2.0");  // the branch between them never got it
  CHECK(!has(at("2.1"), gap));
}

TEST_CASE("every change names releases that exist, an id of its own, and stands where it came") {
  std::set<std::string_view> ids;
  Release last;
  for (const Change& change : changes()) {
    CAPTURE(change.id);
    CHECK(ids.insert(change.id).second);
    CHECK(find_change(change.id) == &change);
    CHECK(change.what.ends_with("."));
    const std::vector<std::string_view> numbers = releases_of(change);
    REQUIRE(!numbers.empty());
    for (const std::string_view number : numbers) CHECK(release_of(number).has_value());
    const Release newest = at(numbers.back());
    CHECK(newest.line >= last.line);
    last = newest;
    for (const std::string_view key : change.keys) CHECK(change_that_brought(key) == &change);
  }
}

TEST_CASE("each change decides something, brings a setting, or checks some") {
  for (const Change& change : changes()) {
    CAPTURE(change.id);
    const Undone undone = undone_with(at(releases_of(change).back()), change.id);
    CHECK((undone.has_effect || !change.keys.empty() || change.is_check));
  }
}

TEST_CASE("a change that is put back takes along what was built on it") {
  CHECK(undone_with(at("3.9"), "KAFKA-15665").has_effect);
  CHECK(undone_with(at("3.9"), "KAFKA-15665").too.empty());
  CHECK(!undone_with(at("3.7"), "KAFKA-15665").has_effect);
  // Without KIP-101 a follower asks nobody where logs part, however the question was put later.
  const std::vector<std::string_view> too = undone_with(at("3.9"), "KIP-101").too;
  CHECK(std::find(too.begin(), too.end(), "KIP-595") != too.end());
}

TEST_CASE("what comes with a feature level waits for it") {
  const Profile now = profile_of({at("3.9")});
  const Profile held_back = profile_of({at("3.9"), at("3.4")});
  CHECK(now.rules.kraft.isr_names_broker_epochs);
  CHECK(!held_back.rules.kraft.isr_names_broker_epochs);
  CHECK(held_back.rules.quorum.check_quorum);  // comes with the binary
  CHECK(now.rules.kraft.metadata_version == 21);
  CHECK(held_back.rules.kraft.metadata_version == 8);
  const Profile before = profile_of({at("2.8"), at("2.6")});
  CHECK(before.rules.isr_channel == IsrChannel::zookeeper);
  CHECK(profile_of({at("2.8")}).rules.isr_channel == IsrChannel::alter_partition);
}

TEST_CASE("KRaft mode begins with 3.3, and ZooKeeper mode ends with 3.9") {
  for (const Profile& profile : profiles()) {
    CAPTURE(profile.version);
    CHECK(profile.kraft == (at(profile.version) >= at("3.3.0")));
    CHECK(profile.zookeeper == (at(profile.version) < at("4.0.0")));
  }
}

}  // namespace releases_test
