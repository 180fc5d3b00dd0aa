#include "scenarios/recording/recordings.h"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/rules/rules.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/file_kind.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/release.h"
#include "scenarios/recording/kafka_parts.h"
#include "scenarios/recording/recorded_faults.h"
#include "scenarios/recording/recording_reader.h"
#include "scenarios/recording/rehearsed.h"

namespace scenarios {
namespace {

constexpr auto kRecordingKeys = std::to_array<std::string_view>({
    "name",          "recorded_from",  "version",    "mode",      "brokers",   "controllers", "zookeeper_tick_ms",
    "broker_config", "per_broker",     "topics",     "producers", "consumers", "faults",      "end",
    "environment",   "metadata_facts", "node_facts", "clients",   "readers",   "final_logs",  "$schema",
    "note",          "deviations",
});
// In a rehearsal's recording, "scenario" replaces the keys that describe the cluster and its clients.
constexpr auto kRehearsalKeys = std::to_array<std::string_view>({
    "name",     "recorded_from", "version",    "mode",       "scenario",    "node_ids",       "replaced_classes",
    "faults",   "end",           "settling",   "deviations", "environment", "metadata_facts", "node_facts",
    "clients",  "readers",       "final_logs", "$schema",    "note",        "virtual",        "application",
    "releases", "copiers",
});
constexpr auto kRecordedTopicKeys = std::to_array<std::string_view>({"assignment", "config", "name"});
constexpr auto kRecordedProducerKeys = std::to_array<std::string_view>({
    "acks",
    "count",
    "name",
    "props",
    "rate",
    "start",
    "topic",
});
constexpr auto kRecordedConsumerKeys = std::to_array<std::string_view>({"name", "props", "start", "topic"});
constexpr auto kEnvironmentKeys = std::to_array<std::string_view>({
    "controller_at_0",
    "first_ack",
    "first_fetch",
    "quorum_leader_at_0",
    "starts",
    "topics_created",
});
constexpr auto kStartKeys = std::to_array<std::string_view>({"isr_check_from", "node", "registered", "started", "up"});
constexpr auto kObserved = std::to_array<std::string_view>({"metadata_facts", "node_facts", "clients", "final_logs"});

bool is_kraft(const Value& recording) {
  const Value* mode = recording.find("mode");
  return mode != nullptr && mode->is_string() && mode->text == "kraft";
}

// --- set-up --------------------------------------------------------------------------------------

void read_topics(const Value& topics, ClusterParts& parts, RecordingReader::Unknown& unknown, RecordingReader& reader) {
  for (const Value& topic : topics.items) {
    const Value* name = reader.need(topic, "name", Value::Kind::string);
    const Value* assignment = reader.need(topic, "assignment", Value::Kind::array);
    check_keys(topic, kRecordedTopicKeys, "a topic", reader.problems());
    if (name == nullptr || assignment == nullptr) {
      unknown.topics = true;
      continue;
    }
    const bool is_second = std::any_of(parts.topics.begin(), parts.topics.end(),
                                       [&](const TopicParts& other) { return other.name == name->text; });
    if (is_second) reader.problems().error("bad-name", *name, describe(*name) + " is the name of two topics");
    parts.topics.push_back({name->text, name->at, name->end, assignment, topic.find("config")});
  }
}

void read_producers(const Value& rows, ClusterParts& parts, RecordingReader::Unknown& unknown,
                    RecordingReader& reader) {
  for (const Value& row : rows.items) {
    const Value* name = reader.need(row, "name", Value::Kind::string);
    check_keys(row, kRecordedProducerKeys, "a producer", reader.problems());
    if (name == nullptr) {
      unknown.producers = true;
      continue;
    }
    parts.producers.push_back({name, row.find("topic"), row.find("acks"), row.find("rate"), row.find("start"),
                               row.find("count"), row.find("props"), nullptr});
  }
}

void read_consumers(const Value& rows, ClusterParts& parts, RecordingReader::Unknown& unknown,
                    RecordingReader& reader) {
  for (const Value& row : rows.items) {
    const Value* name = reader.need(row, "name", Value::Kind::string);
    check_keys(row, kRecordedConsumerKeys, "a consumer", reader.problems());
    if (name == nullptr) {
      unknown.consumers = true;
      continue;
    }
    parts.consumers.push_back({name, row.find("topic"), row.find("start"), row.find("props"), nullptr});
  }
}

// Their ids are 101, 102, ... in order.
std::optional<std::int32_t> controllers_of(const Value& recording, RecordingReader& reader) {
  const Value* ids = reader.need(recording, "controllers", Value::Kind::array);
  if (ids == nullptr) return std::nullopt;
  const auto count = static_cast<std::int64_t>(ids->items.size());
  if (count < 1 || count > kControllersMax) {
    reader.problems().error("out-of-range", *ids, "there are 1 to " + std::to_string(kControllersMax) + " controllers");
    return std::nullopt;
  }
  for (std::int64_t i = 0; i < count; ++i) {
    const Value& id = ids->items[static_cast<std::size_t>(i)];
    if (id.is_integer() && id.integer == 101 + i) continue;
    reader.problems().error("unknown-node", id, "controllers have the ids 101, 102, ... in this order");
  }
  return static_cast<std::int32_t>(count);
}

// "version" names a minor release, which stands for its last patch. "recorded_from" says which patch really ran, as in
// "Apache Kafka 3.9.1, ZooKeeper 3.8". Empty: it names no patch of that minor release.
std::string recorded_patch(const Value& recording, const std::string& version) {
  constexpr std::string_view kProduct = "Apache Kafka ";
  const Value* from = recording.find("recorded_from");
  if (from == nullptr || !from->text.starts_with(std::string(kProduct) + version + ".")) return "";
  const std::string patch = from->text.substr(kProduct.size(), from->text.find(',') - kProduct.size());
  return model::find_profile(patch) != nullptr ? patch : "";
}

// A wrong mode or version is left out: refusal_of reports it.
ClusterParts parts_of(const Value& recording, RecordingReader::Unknown& unknown, RecordingReader& reader) {
  ClusterParts parts;
  parts.whole = &recording;
  const Value* version = recording.find("version");
  if (version != nullptr && version->is_string()) {
    parts.version = version;
    parts.asked_version = recorded_patch(recording, version->text);
  }
  if (is_kraft(recording)) {
    parts.mode = recording.find("mode");
    parts.controller_count = controllers_of(recording, reader);
  }
  parts.brokers = reader.need(recording, "brokers");
  parts.tick_ms = recording.find("zookeeper_tick_ms");
  parts.config = recording.find("broker_config");
  parts.per_broker = recording.find("per_broker");
  parts.plain_seconds = true;
  parts.ignores_groups = true;
  if (const Value* faults = recording.find("faults")) parts.loads = count_loads(*faults);
  parts.producer_retries = 0;
  parts.producer_linger = model::Duration{};
  const Value* topics = reader.need(recording, "topics", Value::Kind::array);
  unknown.topics = topics == nullptr;
  if (topics != nullptr) read_topics(*topics, parts, unknown, reader);
  const Value* producers = reader.maybe(recording, "producers", Value::Kind::array);
  unknown.producers = producers == nullptr && recording.find("producers") != nullptr;
  if (producers != nullptr) read_producers(*producers, parts, unknown, reader);
  const Value* consumers = reader.maybe(recording, "consumers", Value::Kind::array);
  unknown.consumers = consumers == nullptr && recording.find("consumers") != nullptr;
  if (consumers != nullptr) read_consumers(*consumers, parts, unknown, reader);
  return parts;
}

// --- environment ---------------------------------------------------------------------------------

void read_starts(const Value& rows, sim::RecordingSetup& setup, RecordingReader& reader) {
  for (const Value& row : rows.items) {
    const Value* node = reader.need(row, "node", Value::Kind::string);
    check_keys(row, kStartKeys, "a start", reader.problems());
    const auto server = node != nullptr ? reader.server_named(*node) : std::nullopt;
    if (!server) continue;
    setup.starts.push_back({*server, reader.maybe_millis(row, "started"), reader.maybe_millis(row, "up"),
                            reader.maybe_millis(row, "registered"), reader.maybe_millis(row, "isr_check_from")});
  }
}

void read_environment(const Value& environment, sim::RecordingSetup& setup, RecordingReader& reader) {
  check_keys(environment, kEnvironmentKeys, "the environment", reader.problems());
  if (const Value* starts = reader.need(environment, "starts", Value::Kind::array)) read_starts(*starts, setup, reader);
  if (const Value* topics = reader.need(environment, "topics_created", Value::Kind::object)) {
    for (const Member& topic : topics->members) {
      const auto id = reader.topic_named(topic);
      const auto t = reader.maybe_millis(*topics, topic.key);
      if (id && t) setup.topics_created.push_back({*id, *t});
    }
  }
  if (const Value* controller = reader.maybe(environment, "controller_at_0", Value::Kind::integer)) {
    setup.controller_at_0 = reader.broker_numbered(*controller);
  }
  if (const Value* leader = reader.maybe(environment, "quorum_leader_at_0", Value::Kind::integer)) {
    setup.controller_at_0 = reader.controller_numbered(*leader);
  }
  if (const Value* acks = reader.maybe(environment, "first_ack", Value::Kind::object)) {
    for (const Member& named : acks->members) {
      const auto producer = reader.producer_named(named);
      if (producer && *producer < setup.producers.size())
        setup.producers[*producer].first_ack = reader.maybe_millis(*acks, named.key);
    }
  }
  if (const Value* fetches = reader.maybe(environment, "first_fetch", Value::Kind::object)) {
    for (const Member& named : fetches->members) {
      const auto consumer = reader.consumer_named(named);
      if (consumer) setup.consumers[*consumer].first_fetch = reader.maybe_millis(*fetches, named.key);
    }
  }
}

// Why the model cannot replay it, as far as the set-up says.
std::string refusal_of(const Value& recording, const std::string& asked_version, RecordingReader& reader) {
  const Value* mode = reader.need(recording, "mode", Value::Kind::string);
  if (mode == nullptr) return {};
  if (mode->text != "zookeeper" && mode->text != "kraft") {
    constexpr auto kModes = std::to_array<std::string_view>({"zookeeper", "kraft"});
    reader.problems().error("out-of-range", *mode, "the mode is \"zookeeper\" or \"kraft\", not " + describe(*mode),
                            did_you_mean(mode->text, kModes));
    return {};
  }
  const Value* version = reader.need(recording, "version", Value::Kind::string);
  if (version != nullptr && asked_version.empty() && !is_known_version(version->text)) {
    return "there is no profile of Kafka " + version->text;
  }
  if (recording.find("application") != nullptr) return "the model cannot run the application of this recording";
  return has_upgrade(recording) ? "mixed versions are not modelled, and this recording upgrades its servers" : "";
}

// The end of a recording; one that is wrong is replaced by the largest, so that no error follows from it.
sim::Millis read_end(const Value& json, RecordingReader& reader) {
  constexpr sim::Millis kEndMax = 86'400'000;
  const auto end = reader.need_millis(json, "end");
  if (end && *end <= 0) reader.problems().error("out-of-range", *json.find("end"), "a recording ends after 0");
  return end && *end > 0 ? *end : kEndMax;
}

void read_set_up(const Value& json, const std::string& asked_version, sim::RecordingSetup& setup,
                 RecordingReader::Unknown& unknown, Problems& problems) {
  sim::Plan plan;
  RecordingReader reader(plan.config, problems);
  plan.until = sim::time_of(setup.end);
  ClusterParts parts = parts_of(json, unknown, reader);
  if (!asked_version.empty()) parts.asked_version = asked_version;
  build_cluster(parts, plan, problems);
  setup.version = plan.version;
  setup.config = std::move(plan.config);
  setup.rules = plan.rules;
  setup.producers.resize(setup.config.producers.size() - parts.loads);
  setup.consumers.resize(setup.config.consumers.size());
  for (const sim::Start& start : plan.starts) {
    const auto node = static_cast<std::size_t>(start.node);
    if (setup.config.is_producer(start.node)) {
      setup.producers[node - 1 - setup.config.brokers.size()].start = sim::millis_of(start.at);
    } else if (setup.config.is_consumer(start.node)) {
      setup.consumers[setup.config.consumer_index(start.node)].start = sim::millis_of(start.at);
    }
  }
}

void read_deviations(const Value& json, sim::Recording& recording, RecordingReader& reader) {
  const Value* rows = reader.maybe(json, "deviations", Value::Kind::array);
  if (rows == nullptr) return;
  for (const Value& row : rows->items) {
    if (auto sentence = read_text(row, "a deviation", reader.problems())) recording.deviations.push_back(*sentence);
  }
}

// A recording lists each signal with the process that got it.
void add_process_events(const std::vector<sim::Fault>& faults, std::vector<sim::ServerEvent>& events) {
  using enum sim::ServerEvent::Kind;
  using enum sim::FaultKind;
  for (const auto& [signal, kind] : {std::pair(crash, ends), std::pair(power_loss, ends), std::pair(wipe, ends),
                                     std::pair(start, starts), std::pair(pause, pauses), std::pair(resume, resumes)}) {
    for (const sim::Fault& fault : faults) {
      if (fault.kind != signal) continue;
      for (const sim::Target& target : fault.who) events.push_back({sim::millis_of(fault.at), target.node, kind});
    }
  }
  model::stable_sort(events, {}, &sim::ServerEvent::t);
}

void read_supported(const Value& json, const std::string& asked_version, bool is_for_kafka, sim::Recording& recording,
                    Problems& problems) {
  RecordingReader reader(recording.setup.config, problems);
  recording.setup.end = read_end(json, reader);
  if (json.find("scenario") != nullptr) {
    const std::string& version = asked_version.empty() ? recording.kafka_version : asked_version;
    if (!read_rehearsed_set_up(json, {.mode = "", .version = version, .is_for_kafka = is_for_kafka}, recording.setup,
                               reader))
      return;
    read_node_ids(json, reader);
    recording.virtual_clock = read_virtual_clock(json, reader);
    recording.setup.settling =
        std::clamp<sim::Millis>(reader.maybe_millis(json, "settling").value_or(0), 0, recording.setup.end);
  } else {
    RecordingReader::Unknown unknown;
    read_set_up(json, asked_version, recording.setup, unknown, problems);
    reader.set_unknown(unknown);
  }
  read_deviations(json, recording, reader);
  if (const Value* faults = reader.need(json, "faults", Value::Kind::array)) {
    read_recorded_faults(*faults, recording, reader);
  }
  if (const Value* environment = reader.need(json, "environment", Value::Kind::object)) {
    read_environment(*environment, recording.setup, reader);
  }
  recording.has_observations =
      std::any_of(kObserved.begin(), kObserved.end(), [&](std::string_view key) { return json.find(key) != nullptr; });
  if (recording.has_observations) recording.observed = read_observed(json, reader);
  add_process_events(recording.setup.faults, recording.observed.server_events);
  if (recording.has_observations && recording.setup.is_rehearsal && !problems.has_errors()) {
    recording.facts = read_shown_facts(json, reader);
  }
}

Result<sim::Recording> read_recording(std::string_view name, std::string_view text, std::string version,
                                      bool is_for_kafka) {
  const Source source(name, text);
  Problems problems(source);
  sim::Recording recording;
  std::optional<Value> json = parse_json_file(problems, {"metadata_facts", "faults", "broker_config", "scenario"});
  if (!json || refuse_other_kind(*json, FileKind::recording, problems)) return problems.finish(std::move(recording));
  if (is_for_kafka) remove_parts_of_kafka(*json);
  RecordingReader reader(recording.setup.config, problems);
  const Value* title = reader.need(*json, "name", Value::Kind::string);
  if (title != nullptr) recording.setup.name = title->text;
  if (json->is_object()) {
    if (const Value* recorded = json->find("version")) recording.kafka_version = recorded->text;
    const std::string played = version.empty() ? recording.kafka_version : version;
    if (const auto nearest = model::nearest_release(played); nearest && is_for_kafka && is_later_release(played))
      version = model::text_of(*nearest);
    recording.not_supported = refusal_of(*json, version, reader);
    using Keys = std::span<const std::string_view>;
    check_keys(*json, json->find("scenario") != nullptr ? Keys(kRehearsalKeys) : Keys(kRecordingKeys), "a recording",
               problems);
    if (recording.not_supported.empty()) read_supported(*json, version, is_for_kafka, recording, problems);
  }
  return problems.finish(std::move(recording));
}

}  // namespace

Result<sim::Recording> load_recording(std::string_view name, std::string_view text, const std::string& version) {
  return read_recording(name, text, version, false);
}

Result<sim::Recording> load_recording_of_kafka(std::string_view name, std::string_view text,
                                               const std::string& version) {
  return read_recording(name, text, version, true);
}

}  // namespace scenarios
