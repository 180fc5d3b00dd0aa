// The options that reshape a scenario, such as --brokers and --fault. They change the scenario's JSON before it is
// read, so they have the meanings, limits and messages of the keys in a file.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "model/time.h"
#include "scenarios/json/json_edits.h"

namespace scenarios {

// Each value is the text that the user typed. An empty text changes nothing.
struct ScenarioEdits {
  std::string brokers{}, partitions{}, replicas{}, racks{}, rate{}, until{}, consumers{};
  std::vector<std::string> faults{};  // "crash leader(t-0) at 10s for 20s"
  std::string controllers{}, latency{}, library{}, moment{}, client_version{}, write_shift{};
  bool is_combined = false;        // the first brokers are the controllers
  bool needs_application = false;  // --client with --on-kafka; its program replaces the default clients
  // The topics of that program, as in ServedEdits. The fed topic is declared if necessary.
  std::vector<std::string> topics{};
  std::string feed_topic{};
  bool has_default_cluster = false;  // these topics then get its min.insync.replicas
  bool omits_default_topic = false;  // even if no other topic is declared
  // The window of a fault without a time has this length, if several variants share it. 0: the settings decide.
  model::Duration period{};
  std::vector<JsonEdit> of_remedy{};  // changes for which no option exists; they come last
  bool operator==(const ScenarioEdits&) const = default;
  bool any() const { return *this != ScenarioEdits{}; }
};

struct EditOption {
  std::string_view name, value, about;
  std::string ScenarioEdits::*member;
};
inline constexpr auto kEditOptions = std::to_array<EditOption>({
    {"--brokers", "N", "the number of brokers", &ScenarioEdits::brokers},
    {"--controllers", "N", "the number of KRaft controllers", &ScenarioEdits::controllers},
    {"--partitions", "N", "the number of partitions of each topic", &ScenarioEdits::partitions},
    {"--replicas", "N", "the number of replicas of each partition", &ScenarioEdits::replicas},
    {"--racks", "N", "spread the brokers and controllers over the racks a, b, c, ...", &ScenarioEdits::racks},
    {"--latency", "TIME", "the one-way latency between any two racks, such as 40ms", &ScenarioEdits::latency},
    {"--rate", "RATE", "the rate of each producer, such as 500/s or 5MB/s", &ScenarioEdits::rate},
    {"--consumers", "N", "replace the first consumer, or each consumer's file, by N subscribers",
     &ScenarioEdits::consumers},
    {"--library", "NAME", "the library of all clients: java or librdkafka", &ScenarioEdits::library},
    {"--client-version", "VERSION", "the Kafka version of all Java clients", &ScenarioEdits::client_version},
    {"--until", "TIME", "when the run ends, such as 5m", &ScenarioEdits::until},
    {"--moment", "TIME,...", "let the faults strike at this time, to repeat one of the moments",
     &ScenarioEdits::moment},
    {"--shift-writes", "TIME", "start the producers this much later, to repeat a race", &ScenarioEdits::write_shift},
});

// The values that these add have no place in the file, so their problems have line 0. An option that contradicts the
// file is the problem "conflict".
void apply_edits(const ScenarioEdits& edits, Value& root, Problems& problems);  // except for the faults
void add_typed_faults(const ScenarioEdits& edits, Value& root, Problems& problems);

// A latency applies only to nodes in racks. This function puts the other clients into the first rack, or consumers into
// `client_rack` unless that is empty. Returns a note that says so, or "".
std::string place_unplaced_clients(const std::string& client_rack, Value& root);

// What `serve` changes besides.
struct ServedEdits {
  enum class Origin : std::uint8_t { file, real_cluster, default_cluster };
  Origin origin{};
  std::vector<std::string> topics{};  // NAME, NAME:PARTITIONS or NAME:PARTITIONS:REPLICAS
  // A modelled producer writes so many records to this topic, which is declared if necessary. Empty: there is no feed.
  std::string feed_topic{}, feed_rate{};
  int feed_records = 0;
};
// A session without an end of its own ends after this many seconds.
inline constexpr std::int64_t kOpenEndSeconds = 43'200;
// Includes apply_edits(), and gives a session that has not begun. A generated scenario loses its clients and its end,
// and declared topics replace the topic of the default cluster.
void apply_served_edits(const ServedEdits& served, const ScenarioEdits& edits, Value& root, Problems& problems);

// Returns the scenario that the options edit if there is no file: a KRaft cluster with one topic, a producer with keys
// and a consumer. Its replication fits the options.
std::string default_scenario(const ScenarioEdits& edits, std::string_view mode);

}  // namespace scenarios
