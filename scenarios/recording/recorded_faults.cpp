#include "scenarios/recording/recorded_faults.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/plan/data.h"
#include "scenarios/plan/fault_actions.h"
#include "scenarios/plan/faults.h"

namespace scenarios {
namespace {

constexpr auto kNodeFaultKeys = std::to_array<std::string_view>({"t", "what", "who"});
constexpr auto kDiskFaultKeys = std::to_array<std::string_view>({"t", "until", "what", "who"});
constexpr auto kSlowDiskKeys = std::to_array<std::string_view>({"by_us", "jitter_us", "t", "until", "what", "who"});
constexpr auto kCutKeys = std::to_array<std::string_view>({"from", "oneway", "t", "to", "until", "what"});
// `t` is when the tool had returned, `asked` when it was called: the replay elects at `t`.
constexpr auto kElectKeys = std::to_array<std::string_view>({"asked", "partition", "t", "topic", "type", "what"});
constexpr auto kReassignKeys =
    std::to_array<std::string_view>({"asked", "partition", "t", "throttle", "to", "topic", "what"});
constexpr auto kThrottleKeys = std::to_array<std::string_view>({"rate", "t", "what"});
constexpr auto kLoadKeys = std::to_array<std::string_view>({"began", "records", "size", "t", "topic", "what"});
constexpr auto kDelayKeys =
    std::to_array<std::string_view>({"by_us", "from", "jitter_us", "ms", "oneway", "t", "to", "until", "what", "who"});
constexpr auto kConfigKeys = std::to_array<std::string_view>({"set", "t", "topic", "what"});
constexpr auto kTopicFaultKeys = std::to_array<std::string_view>({"t", "topic", "what"});
constexpr auto kBareFaultKeys = std::to_array<std::string_view>({"t", "what"});

// "zk", "b1", "c1" or a client; "app" is the host of all clients.
void add_nodes(const Value& name, std::vector<sim::Target>& targets, RecordingReader& reader) {
  const model::ClusterConfig& config = reader.config();
  const auto add = [&](model::NodeId node) {
    sim::Target target;
    target.node = node;
    target.text = config.name_of(node);
    targets.push_back(std::move(target));
  };
  if (name.is_string() && name.text == "zk" && !config.is_kraft()) return add(model::kZooKeeper);
  for (std::size_t i = 1; name.is_string() && i < config.node_count(); ++i) {
    const auto client = model::node_id(i);
    const bool is_client = config.is_producer(client) || config.is_consumer(client);
    if (is_client && !name.text.empty() && config.name_of(client) == name.text) return add(client);
  }
  if (name.is_string() && name.text == "app") {
    for (std::size_t i = 1; i < config.node_count(); ++i) {
      const auto client = model::node_id(i);
      if (config.is_producer(client) || config.is_consumer(client)) add(client);
    }
    return;
  }
  if (const auto server = reader.server_named(name)) add(*server);
}

std::vector<sim::Target> read_nodes(const Value& row, std::string_view key, RecordingReader& reader) {
  std::vector<sim::Target> targets;
  const Value* names = reader.need(row, key, Value::Kind::array);
  if (names == nullptr) return targets;
  for (const Value& name : names->items) add_nodes(name, targets, reader);
  if (names->items.empty()) reader.problems().error("out-of-range", *names, "names at least one node");
  return targets;
}

std::string names_of(const std::vector<sim::Target>& targets) {
  std::string text;
  for (const sim::Target& target : targets) text += " " + target.text;
  return text;
}

std::optional<model::TopicId> topic_of(const Value& row, RecordingReader& reader) {
  const Value* topic = reader.need(row, "topic", Value::Kind::string);
  return topic != nullptr ? reader.topic_named(*topic) : std::nullopt;
}

void read_partition(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  const auto id = topic_of(row, reader);
  if (!id) return;
  std::int64_t number = 0;
  if (const Value* partition = reader.maybe(row, "partition", Value::Kind::integer)) {
    number = partition->integer;
    const auto& assignment = reader.config().topics[model::index(*id)].assignment;
    if (number < 0 || number >= static_cast<std::int64_t>(assignment.size())) {
      reader.problems().error("unknown-partition", *partition, "the topic has no such partition");
      return;
    }
  }
  fault.partition = reader.config().partition_of(*id, static_cast<std::int32_t>(number));
}

std::int64_t need_number(const Value& row, const std::string& key, std::int64_t most, RecordingReader& reader) {
  const Value* number = reader.need(row, key, Value::Kind::integer);
  return number == nullptr ? 1 : read_integer(*number, "\"" + key + "\"", 1, most, reader.problems()).value_or(1);
}

void read_throttle(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  fault.throttle = need_number(row, "rate", model::kUnthrottled, reader);
}

void read_reassign(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  read_partition(row, fault, reader);
  if (const Value* to = reader.need(row, "to", Value::Kind::array)) {
    for (const model::NodeId broker : reader.brokers_numbered(*to).value_or(model::Replicas{})) {
      if (fault.replicas.contains(broker))
        reader.problems().error("bad-assignment", *to, "a broker appears twice in one partition");
      fault.replicas.push_back(broker);
    }
    if (to->items.empty()) reader.problems().error("out-of-range", *to, "names at least one broker");
  }
  if (reader.maybe(row, "throttle", Value::Kind::integer) != nullptr)
    fault.throttle = need_number(row, "throttle", model::kUnthrottled, reader);
  fault.text += " " + reader.config().name_of(fault.partition);
}

void read_load(const Value& row, sim::Millis ended, sim::RecordingSetup& setup, RecordingReader& reader) {
  check_keys(row, kLoadKeys, "a \"load\"", reader.problems());
  sim::RecordedLoad load{topic_of(row, reader).value_or(model::TopicId{}), reader.need_millis(row, "began").value_or(0),
                         ended};
  if (load.began < 0 || load.began > std::max<sim::Millis>(ended, 0))
    reader.problems().error("out-of-range", *row.find("began"), "a load begins between 0 and its \"t\"");
  load.records = static_cast<std::int32_t>(need_number(row, "records", 100'000'000, reader));
  load.size = static_cast<std::int32_t>(need_number(row, "size", kRecordBytesMax, reader));
  setup.config.producers[setup.producers.size() + setup.loads.size()].name =
      "load-" + std::to_string(setup.loads.size() + 1);
  setup.loads.push_back(load);
}

void read_elect(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  read_partition(row, fault, reader);
  if (const Value* type = reader.maybe(row, "type", Value::Kind::string)) {
    fault.unclean = type->text == "unclean";
    if (type->text != "unclean" && type->text != "preferred") {
      reader.problems().error("out-of-range", *type, "an election is \"preferred\" or \"unclean\"");
    }
  }
  fault.text += (fault.unclean ? " unclean " : " preferred ") + reader.config().name_of(fault.partition);
}

// What a host sends takes longer (tc netem on its interface); what it gets does not.
void read_host_delay(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  fault.from = read_nodes(row, "who", reader);
  fault.one_way = true;
  if (const Value* ms = reader.need(row, "ms", Value::Kind::integer)) {
    constexpr std::int64_t kLongestMs = 600'000;
    if (ms->integer < 1 || ms->integer > kLongestMs) {
      reader.problems().error("out-of-range", *ms, "packets are delayed by 1 to " + std::to_string(kLongestMs) + " ms");
      return;
    }
    fault.by = model::milliseconds(ms->integer);
    fault.text += names_of(fault.from) + " by " + ms->text + " ms";
  }
}

// "min.insync.replicas=2,unclean.leader.election.enable=true", as kafka-configs.sh takes it.
void read_config(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  const Value* topic = reader.need(row, "topic", Value::Kind::string);
  const auto id = topic != nullptr ? reader.topic_named(*topic) : std::nullopt;
  if (id) fault.alteration.topic = *id;
  const Value* set = reader.need(row, "set", Value::Kind::string);
  if (set == nullptr) return;
  Value config = *set;  // each of its keys stands there
  config.kind = Value::Kind::object;
  for (std::size_t begin = 0; begin <= set->text.size();) {
    std::size_t end = set->text.find_first_of(",[", begin);
    if (end != std::string::npos && set->text[end] == '[')
      end = set->text.find(',', set->text.find(']', end));  // a list
    end = std::min(end, set->text.size());
    const std::string one = set->text.substr(begin, end - begin);
    const std::size_t equals = one.find('=');
    if (equals == std::string::npos) {
      reader.problems().error("bad-value", *set, "\"" + one + "\" is not of the form key=value");
      return;
    }
    Member member{one.substr(0, equals), set->at, set->end, *set};
    member.value.text = one.substr(equals + 1);
    config.members.push_back(std::move(member));
    begin = end + 1;
  }
  read_altered_config(config, fault, reader.problems());
  fault.text = "alter the config of" + (topic != nullptr ? " " + topic->text : "") + ": " + set->text;
}

void read_who(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  fault.who = read_nodes(row, "who", reader);
  fault.text += names_of(fault.who);
}

void read_until(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  if (const auto until = reader.maybe_millis(row, "until"))
    fault.lasts = std::max(sim::time_of(*until) - fault.at, model::microseconds(1));
}

void read_disk_fault(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  read_who(row, fault, reader);
  read_until(row, fault, reader);
}

void read_cut(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  fault.from = read_nodes(row, "from", reader);
  fault.to = read_nodes(row, "to", reader);
  if (const Value* one_way = reader.maybe(row, "oneway", Value::Kind::boolean)) fault.one_way = one_way->boolean;
  fault.text += names_of(fault.from) + (fault.one_way ? " to" : " from") + names_of(fault.to);
  read_until(row, fault, reader);
}

void read_recorded_delay(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  constexpr std::int64_t kLongestUs = 86'400'000'000;
  fault.by.us = need_number(row, "by_us", kLongestUs, reader);
  if (const Value* jitter = row.find("jitter_us"))
    fault.jitter.us = read_integer(*jitter, "\"jitter_us\"", 0, fault.by.us, reader.problems()).value_or(0);
}

void read_delay(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  if (row.find("from") == nullptr) return read_host_delay(row, fault, reader);
  read_cut(row, fault, reader);
  read_recorded_delay(row, fault, reader);
}

void read_disk_delay(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  read_disk_fault(row, fault, reader);
  read_recorded_delay(row, fault, reader);
}

// Without sides, it heals every cut.
void read_heal(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  if (row.find("from") != nullptr || row.find("to") != nullptr) read_cut(row, fault, reader);
}

void read_voter(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  read_who(row, fault, reader);
  const model::ClusterConfig& config = reader.config();
  for (const sim::Target& target : fault.who) {
    if (config.is_controller(target.node) || config.voters.contains(target.node)) continue;
    reader.problems().error("unknown-node", *row.find("who"), target.text + " is not a controller of this recording");
  }
}

void read_topic(const Value& row, sim::Fault& fault, RecordingReader& reader) {
  if (const Value* topic = reader.need(row, "topic", Value::Kind::string)) {
    if (const auto id = reader.topic_named(*topic)) fault.topic = *id;
    fault.text += " " + topic->text;
  }
}

void read_nothing(const Value&, sim::Fault&, RecordingReader&) {}

struct FaultWord {
  std::string_view what;
  sim::FaultKind kind;
  std::span<const std::string_view> keys;
  void (*read)(const Value& row, sim::Fault& fault, RecordingReader& reader);
};
constexpr auto kFaults = std::to_array<FaultWord>({
    {"crash", sim::FaultKind::crash, kNodeFaultKeys, read_who},
    {"power_loss", sim::FaultKind::power_loss, kNodeFaultKeys, read_who},
    {"stop", sim::FaultKind::stop, kNodeFaultKeys, read_who},
    {"start", sim::FaultKind::start, kNodeFaultKeys, read_who},
    {"pause", sim::FaultKind::pause, kNodeFaultKeys, read_who},
    {"resume", sim::FaultKind::resume, kNodeFaultKeys, read_who},
    {"expire_session", sim::FaultKind::expire_session, kNodeFaultKeys, read_who},
    {"wipe", sim::FaultKind::wipe, kNodeFaultKeys, read_who},
    {"fail_disk", sim::FaultKind::fail_disk, kDiskFaultKeys, read_disk_fault},
    {"hang_disk", sim::FaultKind::hang_disk, kDiskFaultKeys, read_disk_fault},
    {"slow_disk", sim::FaultKind::slow_disk, kSlowDiskKeys, read_disk_delay},
    {"reset", sim::FaultKind::reset, kCutKeys, read_cut},
    {"cut", sim::FaultKind::cut, kCutKeys, read_cut},
    {"heal", sim::FaultKind::heal, kCutKeys, read_heal},
    {"delay", sim::FaultKind::delay, kDelayKeys, read_delay},
    {"elect", sim::FaultKind::elect, kElectKeys, read_elect},
    {"move_controller", sim::FaultKind::move_controller, kBareFaultKeys, read_nothing},
    {"create_topic", sim::FaultKind::create_topic, kTopicFaultKeys, read_topic},
    {"config", sim::FaultKind::alter_config, kConfigKeys, read_config},
    {"reassign", sim::FaultKind::reassign, kReassignKeys, read_reassign},
    {"add_voter", sim::FaultKind::add_voter, kNodeFaultKeys, read_voter},
    {"remove_voter", sim::FaultKind::remove_voter, kNodeFaultKeys, read_voter},
    {"throttle", sim::FaultKind::throttle, kThrottleKeys, read_throttle},
});
constexpr std::string_view kLoad = "load";
// The end of a delay.
constexpr std::string_view kUndelay = "undelay";

// Ends the delays of these hosts that have not ended yet.
void read_undelay(const Value& row, sim::Time at, std::vector<sim::Fault>& faults, RecordingReader& reader) {
  check_keys(row, kNodeFaultKeys, "an \"undelay\"", reader.problems());
  for (const sim::Target& host : read_nodes(row, "who", reader)) {
    for (sim::Fault& fault : faults) {
      const bool is_its = fault.kind == sim::FaultKind::delay && !fault.lasts && fault.at <= at &&
                          std::any_of(fault.from.begin(), fault.from.end(),
                                      [&](const sim::Target& delayed) { return delayed.node == host.node; });
      if (is_its) fault.lasts = std::max(at - fault.at, model::microseconds(1));
    }
  }
}

void read_fault_rows(const Value& rows, sim::Recording& recording, RecordingReader& reader) {
  if (rows.items.size() > kFaultsMax) {
    reader.problems().error("out-of-range", rows.items[kFaultsMax],
                            "at most " + std::to_string(kFaultsMax) + " faults");
    return;
  }
  for (const Value& row : rows.items) {
    const auto t = reader.need_millis(row, "t");
    const Value* what = reader.need(row, "what", Value::Kind::string);
    if (t && (*t < 0 || *t > recording.setup.end)) {
      reader.problems().error(
          "out-of-range", *row.find("t"),
          "a fault happens between 0 and the end, at " + sim::recorded_time_text(recording.setup.end));
    }
    if (what == nullptr) continue;
    const auto word =
        std::find_if(kFaults.begin(), kFaults.end(), [&](const FaultWord& known) { return known.what == what->text; });
    if (word != kFaults.end()) {
      sim::Fault fault;
      fault.kind = word->kind;
      fault.at = sim::time_of(t.value_or(0));
      fault.line = row.at.line;
      fault.text = what->text;
      check_keys(row, word->keys, "a \"" + what->text + "\"", reader.problems());
      word->read(row, fault, reader);
      recording.setup.faults.push_back(std::move(fault));
      continue;
    }
    if (what->text == kLoad) {
      read_load(row, t.value_or(0), recording.setup, reader);
      continue;
    }
    if (what->text == kUndelay) {
      read_undelay(row, sim::time_of(t.value_or(0)), recording.setup.faults, reader);
      continue;
    }
    std::vector<std::string_view> words{kUndelay, kLoad};
    for (const FaultWord& known : kFaults) words.push_back(known.what);
    reader.problems().error("unknown-fault", *what, describe(*what) + " is not a fault",
                            did_you_mean_or_list(what->text, words, "faults"));
  }
}

}  // namespace

std::size_t count_loads(const Value& rows) {
  if (rows.items.size() > kFaultsMax) return 0;
  return static_cast<std::size_t>(std::count_if(rows.items.begin(), rows.items.end(), [](const Value& row) {
    const Value* what = row.find("what");
    return what != nullptr && what->text == kLoad;
  }));
}

void read_recorded_faults(const Value& rows, sim::Recording& recording, RecordingReader& reader) {
  read_fault_rows(rows, recording, reader);
  const auto& faults = recording.setup.faults;
  recording.setup.config.topic_configs_change = std::any_of(
      faults.begin(), faults.end(), [](const sim::Fault& fault) { return fault.kind == sim::FaultKind::alter_config; });
}

}  // namespace scenarios
