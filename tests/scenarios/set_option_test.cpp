// A key of Kafka can be given with --set, in a "config" of the file, or under "per_broker". For every known key, each
// way gives the same plan or reports a problem, so that no setting is ignored in silence.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "scenarios/plan/settings.h"

namespace set_option_test {

using namespace scenarios;

namespace {

using Values = std::multimap<std::string, std::string>;  // by key

// The "config" objects of a small scenario, without their braces.
struct Configs {
  std::string cluster = {}, each_broker = {}, topic = {}, producer = {}, consumer = {};
};

// Returns no plan if the loader or the setting reported an error or a warning.
std::optional<sim::Plan> quiet_plan(const std::string& mode, const Configs& in, const std::string& setting = "") {
  const std::string broker = "{" + in.each_broker + "}";
  const std::string text = R"({"cluster": {"mode": ")" + mode + R"(", "version": "3.9", "brokers": 3, "config": {)" +
                           in.cluster + R"(}, "per_broker": {"b1": )" + broker + R"(, "b2": )" + broker +
                           R"(, "b3": )" + broker + R"(}, "topics": {"t": {"partitions": [[1, 2, 3]], "config": {)" +
                           in.topic + R"(}}}}, "clients": [{"producer": "p", "config": {)" + in.producer +
                           R"(}}, {"consumer": "r", "config": {)" + in.consumer + "}}]}";
  LoadOptions options;
  if (!setting.empty()) options.settings = {setting};
  Result<sim::Plan> loaded = load_scenario("keys.json", text, options);
  if (!loaded.value || !loaded.warnings.empty()) return std::nullopt;
  if (!setting.empty() && !apply_setting(*loaded.value, setting).empty()) return std::nullopt;
  return loaded.value;
}

bool is_same(const sim::Plan& a, const sim::Plan& b) {
  const model::Rules &rules_a = a.rules, &rules_b = b.rules;
  return a.config == b.config && a.places == b.places && rules_a == rules_b;
}

// Each modelled key gets several values, so that at least one is valid and is not the default.
template <typename Owner>
void add_values(Values& values, std::span<const Setting<Owner>> modelled, std::span<const std::string_view> others) {
  for (const std::string_view key : others) values.emplace(key, "1");
  for (const Setting<Owner>& row : modelled) {
    if (row.kind == SettingKind::text) values.emplace(row.key, "east");
    for (const std::string_view word : row.words) values.emplace(row.key, word);
    if (row.kind == SettingKind::boolean)
      values.insert({{std::string(row.key), "true"}, {std::string(row.key), "false"}});
    if (row.kind == SettingKind::text || row.kind == SettingKind::word || row.kind == SettingKind::boolean) continue;
    const std::int64_t usual = row.get(Owner{});
    for (const std::int64_t value : {usual - 1, std::min(usual, row.max - 1) + 1, row.min}) {
      values.emplace(row.key, std::to_string(std::clamp(value, row.min, row.max)));
    }
  }
}

// Compares --set with the file. Returns how many values changed the plan.
int compare_ways(const Values& values, const std::string& prefix, const std::vector<std::string Configs::*>& places) {
  int effective = 0;
  for (const std::string mode : {"zookeeper", "kraft"}) {
    const sim::Plan plain = quiet_plan(mode, {}).value();
    for (const auto& [key, value] : values) {
      const std::string setting = fmt::format("{}{}={}", prefix, key, value);
      INFO(mode, ": ", setting);
      const std::optional<sim::Plan> set = quiet_plan(mode, {}, setting);
      effective += set && !is_same(*set, plain) ? 1 : 0;
      for (const auto place : places) {
        Configs configs;
        configs.*place = fmt::format(R"("{}": "{}")", key, value);
        INFO(std::string(place == &Configs::each_broker ? "per_broker" : "config"));
        const std::optional<sim::Plan> written = quiet_plan(mode, configs);
        if (set && written) CHECK(is_same(*set, *written));
        // One way may not ignore in silence what another way warns of.
        if (!set && written) CHECK_FALSE(is_same(*written, plain));
        if (set && !written && place != &Configs::each_broker) CHECK_FALSE(is_same(*set, plain));
      }
    }
  }
  return effective;
}

}  // namespace

TEST_CASE("--set, the cluster's config and per_broker agree on every broker key, or report a problem") {
  Values values{{std::string(kProtocolVersion), "2.5"},
                {std::string(kProtocolVersion), "banana"},
                {std::string(kMetadataVersion), "3.4"},
                {std::string(kMetadataVersion), "4.0"},
                {std::string(kAutoCreate), "true"},
                {std::string(kAutoCreate), "false"},
                {"broker.rack", "east"}};
  add_values(values, broker_settings(), unmodelled_broker_keys());
  add_values(values, quorum_settings(), {});
  Values shared;
  for (const auto& entry : values) {
    if (is_key_of(KeyOwner::producer, entry.first) || is_key_of(KeyOwner::consumer, entry.first)) shared.insert(entry);
  }
  std::erase_if(values, [&](const auto& entry) { return shared.contains(entry.first); });
  CHECK(compare_ways(shared, "broker.", {&Configs::cluster, &Configs::each_broker}) > 0);
  CHECK(compare_ways(values, "", {&Configs::cluster, &Configs::each_broker}) >= std::ssize(broker_settings()));
}

TEST_CASE("--set and a topic's config agree on every topic key, or report a problem") {
  Values values;
  add_values(values, topic_settings(), unmodelled_topic_keys());
  CHECK(compare_ways(values, "topic.", {&Configs::topic}) > 0);
}

TEST_CASE("--set and a client's config agree on every client key, or report a problem") {
  Values of_producers, of_consumers;
  add_values(of_producers, producer_settings(), unmodelled_producer_keys());
  add_values(of_consumers, consumer_settings(), unmodelled_consumer_keys());
  CHECK(compare_ways(of_producers, "producer.", {&Configs::producer}) >= std::ssize(producer_settings()));
  CHECK(compare_ways(of_consumers, "consumer.", {&Configs::consumer}) >= std::ssize(consumer_settings()));
}

}  // namespace set_option_test
