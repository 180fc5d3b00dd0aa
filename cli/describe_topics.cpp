#include "cli/describe_topics.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cli/known_words.h"
#include "model/client/libraries.h"
#include "model/rules/rules.h"
#include "reports/describe/fidelity.h"
#include "reports/lesson/glossary.h"
#include "reports/text/words.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/settings.h"
#include "tools/remedies/catalogue.h"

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
  // The loader reads these keys itself, so they are in no table of settings.
  table.rows.insert(
      table.rows.end(),
      {{"auto.create.topics.enable", "broker, with an effect only in serve", ""},
       {"broker.rack", "broker, default none", ""},
       {"inter.broker.protocol.version", "ZooKeeper mode; protocol changes of later versions stay off", ""},
       {"metadata.version", "KRaft mode; protocol changes of later versions stay off", ""}});
  add_settings(table, "KRaft mode", newest.quorum);
  add_settings(table, "topic", model::TopicConfig{});
  add_settings(table, "producer", newest.producer);
  add_settings(table, "consumer", newest.consumer);
  add_settings(table, "librdkafka producer", model::librdkafka::producer_defaults());
  add_settings(table, "librdkafka consumer", model::librdkafka::consumer_defaults());
  return table;
}

reports::Table kafka_keys_table() {
  reports::Table table{
      "on_kafka", "The members of a scenario's \"on_kafka\". The model refuses a file that has one.", {}};
  for (const scenarios::KafkaKey& key : scenarios::kafka_keys()) {
    table.rows.push_back({std::string(key.name), std::string(key.meaning),
                          fmt::format("{}, default {}; only with --on-kafka", type_of(key), key.by_default)});
  }
  return table;
}

std::string field_with_values(const scenarios::FactField& field) {
  if (field.kind == scenarios::FieldKind::nodes) return fmt::format("{} (list of nodes)", field.name);
  if (field.kind == scenarios::FieldKind::boolean) return fmt::format("{} (boolean)", field.name);
  if (field.name == "isr") return "isr (its size)";
  if (field.kind != scenarios::FieldKind::text || field.words.empty()) return std::string(field.name);
  return fmt::format("{} ({})", field.name,
                     reports::joined(std::vector<std::string>(field.words.begin(), field.words.end()), " | "));
}

reports::Table facts_with_fields() {
  reports::Table table = reports::facts_table();
  for (std::size_t fact = 0; fact < table.rows.size(); ++fact) {
    std::vector<std::string> fields;
    for (const scenarios::FactField& field : scenarios::fields_of_fact(fact))
      fields.push_back(field_with_values(field));
    if (!fields.empty()) table.rows[fact].why = "Fields: " + reports::joined(fields, ", ");
  }
  return table;
}

reports::Table terms_table() {
  reports::Table table{"terms", "Kafka's terms, as the lessons explain them.", {}};
  for (const reports::Term& term : reports::glossary())
    table.rows.push_back({std::string(term.name), std::string(term.meaning), ""});
  return table;
}

reports::Table remedies_table() {
  reports::Table table{"remedies", "The changes that \"fencepost why\" tries, and their prices.", {}};
  for (const remedies::Change& change : remedies::changes())
    table.rows.push_back({std::string(change.name), fmt::format("The price: {}.", change.price), ""});
  for (const remedies::Timeout& timeout : remedies::timeouts()) {
    std::string prices;
    if (!timeout.price_of_less.empty()) prices = fmt::format(" The price of a lower value: {}.", timeout.price_of_less);
    if (!timeout.price_of_more.empty())
      prices += fmt::format(" The price of a higher value: {}.", timeout.price_of_more);
    table.rows.push_back({std::string(timeout.key), prices.substr(1), ""});
  }
  return table;
}

// Results print names in several spellings: "producer.linger.ms=5", "leader(t-3)", "writes_stopped_us", "writes
// stopped".
std::string plain_name(std::string_view name) {
  name = scenarios::scoped_key_of(name.substr(0, name.find_first_of("=(:"))).key;
  if (name.ends_with("_us")) name.remove_suffix(3);
  std::string plain(name);
  for (char& letter : plain) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
    if (letter == ' ' || letter == '-') letter = '_';
  }
  const bool is_node = plain.size() > 1 && std::string_view("bcp").find(plain[0]) != std::string_view::npos &&
                       plain.find_first_not_of("0123456789", 1) == std::string::npos;
  return is_node ? plain.substr(0, 1) + "1" : plain;
}

reports::Table whole_table(const DescribeTopic& topic) {
  return topic.upgrade != nullptr ? topic.upgrade({}) : topic.table();
}

constexpr auto kTopics = std::to_array<DescribeTopic>({
    {"fidelity", "Where the model differs from a real cluster, and why.", reports::fidelity_table},
    {"facts", "The facts that a run emits, for use in \"expect\" and \"when\".", facts_with_fields},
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
    {"on_kafka", "The keys of a scenario that only Kafka's own code has.", kafka_keys_table},
    {"errors", "The errors of Kafka and of its clients.", reports::errors_table},
    {"remedies", "The changes that \"fencepost why\" tries, and their prices.", remedies_table},
    {"words", "The verdicts, and the kinds of phases and reasons.", reports::words_table},
    {"terms", "Kafka's terms, as the lessons explain them.", terms_table},
});

}  // namespace

std::span<const DescribeTopic> describe_topics() { return kTopics; }

std::vector<std::string> describe_topic_names() {
  std::vector<std::string> names;
  names.reserve(kTopics.size());
  for (const DescribeTopic& topic : kTopics) names.emplace_back(topic.name);
  return names;
}

reports::Table entries_about(const std::string& name, const DescribeTopic* only) {
  const std::string wanted = plain_name(name);
  // An ordinary word occurs in too many texts, whereas KAFKA-1234 or a.b.c is a name wherever it occurs.
  const bool is_distinct = name.size() > 4 && name.find_first_of("-_.") != std::string::npos;
  reports::Table named{"entries", "", {}}, mentions{"entries", "These entries mention " + name + ":", {}};
  std::vector<std::string> topics;
  // A scenario has acks beside the other settings of a producer, so no table of settings lists it.
  if (wanted == "acks" && (only == nullptr || only->name == "settings")) {
    named.rows.push_back(
        {"acks", "producer: a write waits for nobody (0), for the leader (1), or for the ISR (all)", ""});
    topics.emplace_back("settings");
  }
  for (const DescribeTopic& topic : kTopics) {
    if (only != nullptr && only != &topic) continue;
    for (const reports::TableRow& row : whole_table(topic).rows) {
      const std::string text = row.what + " " + row.why + " ";
      const std::size_t at = is_distinct ? text.find(name) : std::string::npos;
      if (at != std::string::npos &&
          std::string_view(" ,.:;)\"=").find(text[at + name.size()]) != std::string_view::npos)
        mentions.rows.push_back(row);
      if (plain_name(row.name) != wanted || std::ranges::count(named.rows, row.what, &reports::TableRow::what) > 0)
        continue;
      named.rows.push_back(row);
      if (topics.empty() || topics.back() != topic.name) topics.emplace_back(topic.name);
    }
  }
  // A partition is both a term and a common name for a fault.
  if (const auto advice = scenarios::advice_on_fault(name); !advice.empty() && !named.rows.empty()) {
    named.rows.push_back({name, fmt::format("If you mean the fault, {}.", advice), ""});
  }
  const std::string kind = scenarios::kind_of_key(wanted);
  if (named.rows.empty() && !kind.empty() && (only == nullptr || only->name == "settings")) {
    mentions.rows.insert(mentions.rows.begin(), {wanted, kind + ". --set warns if it has no effect in the model.", ""});
  }
  named.about = fmt::format("From the table{} of {}:", topics.size() > 1 ? "s" : "", reports::listed(topics));
  return named.rows.empty() ? mentions : named;
}

std::string nearest_entry(const std::string& name) {
  if (const std::string_view advice = scenarios::advice_on_fault(name); !advice.empty()) return std::string(advice);
  if (std::ranges::contains(library_names(), name))
    return fmt::format("\"fencepost list {}\" shows that scenario", name);
  std::vector<std::string> names = describe_topic_names();
  for (const DescribeTopic& topic : kTopics) {
    for (const reports::TableRow& row : whole_table(topic).rows) {
      if (!std::ranges::contains(names, row.name)) names.push_back(row.name);
    }
  }
  return scenarios::did_you_mean(name, std::vector<std::string_view>(names.begin(), names.end()));
}

}  // namespace cli
