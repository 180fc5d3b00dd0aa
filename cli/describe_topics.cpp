#include "cli/describe_topics.h"

#include <fmt/format.h>

#include <array>

#include "model/client/libraries.h"
#include "model/rules/rules.h"
#include "reports/describe/fidelity.h"
#include "scenarios/plan/settings.h"

namespace cli {
namespace {

template <typename Owner>
void add_settings(reports::Table& table, std::string_view owner, const Owner& defaults) {
  const auto rows = [&] {
    if constexpr (std::is_same_v<Owner, model::BrokerSettings>) {
      return scenarios::broker_settings();
    } else if constexpr (std::is_same_v<Owner, model::QuorumSettings>) {
      return scenarios::quorum_settings();
    } else if constexpr (std::is_same_v<Owner, model::TopicConfig>) {
      return scenarios::topic_settings();
    } else if constexpr (std::is_same_v<Owner, model::ConsumerConfig>) {
      return scenarios::consumer_settings(defaults.library);
    } else {
      return scenarios::producer_settings(defaults.library);
    }
  }();
  for (const scenarios::Setting<Owner>& row : rows) {
    const std::string shown = scenarios::value_text(row, defaults);
    table.rows.push_back(
        {std::string(row.key), fmt::format("{}, default {}", owner, shown.empty() ? "none" : shown), ""});
  }
}

reports::Table settings_table() {
  reports::Table table{
      "settings",
      "Settings of Kafka with an effect in the model, with the defaults of the newest version. Other real "
      "keys warn, unknown ones are errors.",
      {}};
  const model::Profile& newest = model::profiles().back();
  add_settings(table, "broker", newest.broker);
  add_settings(table, "KRaft mode", newest.quorum);
  add_settings(table, "topic", model::TopicConfig{});
  add_settings(table, "producer", newest.producer);
  add_settings(table, "consumer", newest.consumer);
  add_settings(table, "librdkafka producer", model::librdkafka::producer_defaults());
  add_settings(table, "librdkafka consumer", model::librdkafka::consumer_defaults());
  return table;
}

constexpr auto kTopics = std::to_array<DescribeTopic>({
    {"fidelity", "Where the model differs from a real cluster, and why.", reports::fidelity_table},
    {"facts", "The facts that a run emits, for use in \"expect\" and \"when\".", reports::facts_table},
    {"faults", "The faults and operator actions that a scenario can inject.", reports::faults_table},
    {"targets", "The targets of faults: nodes, racks and roles.", reports::targets_table},
    {"harms", "The measures of a run that an expectation can limit.", reports::harms_table},
    {"history", "The changes between Kafka versions.", nullptr, nullptr, reports::history_table,
     reports::json_of_history},
    {"rules", "The rules of each Kafka version, and the defects that replace them.", reports::rules_table},
    {"invariants", "The invariants of the protocol, and which defects break them.", reports::invariants_table,
     reports::json_of_invariants},
    {"defects", "The protocol bugs that --defect can plant.", reports::defects_table},
    {"settings", "Settings of Kafka with an effect, and their defaults.", settings_table},
});

}  // namespace

std::span<const DescribeTopic> describe_topics() { return kTopics; }

std::vector<std::string> describe_topic_names() {
  std::vector<std::string> names;
  for (const DescribeTopic& topic : kTopics) names.emplace_back(topic.name);
  return names;
}

}  // namespace cli
