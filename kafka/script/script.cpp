#include "kafka/script/script.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "kafka/script/played_scenario.h"
#include "kafka/script/played_settings.h"
#include "kafka/script/scripted_clients.h"
#include "kafka/script/timing.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/state_words.h"
#include "scenarios/write/cuts.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/fault_moment.h"
#include "sim/kernel/world.h"
#include "sim/replay/recording.h"

namespace scenarios {
namespace {

constexpr std::int64_t kScriptFormat = 1;

Value truth_value(bool truth) { return tree_of_json(truth ? "true" : "false"); }
Value millis_value(sim::Time time) { return integer_value(sim::millis_of(time)); }
Value millis_value(model::Duration time) { return millis_value(sim::Time{time.us}); }
Value& new_list(Value& object, std::string_view key) { return member_in(object, key) = tree_of_json("[]"); }
Value& new_row(Value& list) { return list.items.emplace_back(tree_of_json("{}")); }

// Empty: the nodes of the target are the same at all times.
std::string_view role_of_target(const sim::Target& target) {
  using Form = sim::Target::Form;
  if (target.form == Form::controller) return "controller";
  if (target.form == Form::leader || target.form == Form::coordinator) return "leader";
  if (target.form == Form::followers) return "followers";
  if (target.form == Form::follower) return "follower";
  if (target.form == Form::isr) return "isr";
  return target.form == Form::replica ? "replica" : "";
}

// The text ends with the duration that was written, and a new timing may have changed that duration.
std::string text_of_step(const sim::Fault& fault) {
  return fault.lasts ? fault.text.substr(0, fault.text.rfind(" for ")) + " for " + text_of(*fault.lasts) : fault.text;
}

// A client that only Kafka's code has, or a role such as "leader(words-0)" or "coordinator(billing)".
void write_external_target(const sim::Target& target, const sim::Plan& plan, Value& row) {
  const std::string& text = target.text;
  const Call call = parse_call(text).value_or(Call{});
  const bool is_node =
      std::ranges::contains(plan.external_clients, text) || names_application(text) || names_service(text);
  member_in(row, is_node ? "node" : "role") = string_value(std::string(call.role));
  if (!target.group.empty()) member_in(row, "key") = string_value(target.group);
  if (call.arguments.empty()) return;
  member_in(row, call.role.ends_with("coordinator") ? "key" : "partition") =
      string_value(std::string(call.arguments.front()));
  if (call.arguments.size() > 1)
    member_in(row, "rank") = integer_value(whole_number<std::int32_t>(call.arguments.back()).value_or(0));
}

class ScriptWriter {
 public:
  ScriptWriter(const sim::Plan& plan, const Value& scenario, bool keeps_microseconds)
      : plan_(plan),
        config_(plan.config),
        scenario_(scenario),
        cluster_(*scenario.find("cluster")),
        keeps_microseconds_(keeps_microseconds),
        world_(plan) {
    world_.run_until(sim::Time{0});
  }

  // `longest` is the plan with its latest end, if the player is to choose the end.
  Script write(const std::string& name, const std::optional<sim::Plan>& longest = std::nullopt) {
    Value script = tree_of_json("{}");
    member_in(script, "format") = integer_value(kScriptFormat);
    member_in(script, "name") = string_value(name);
    member_in(script, "mode") = string_value(plan_.mode);
    member_in(script, "version") = string_value(plan_.version);
    member_in(script, "zookeeper_tick_ms") = millis_value(config_.zookeeper_tick);
    write_features(member_in(script, "features"));
    write_servers(new_list(script, "servers"));
    member_in(script, "controller_at_0") =
        world_.controller() == model::kNoNode ? Value{} : name_value(world_.controller());
    write_topics(new_list(script, "topics"));
    write_clients("producer", new_list(script, "producers"));
    write_clients("consumer", new_list(script, "consumers"));
    write_copiers(script);
    Value& steps = new_list(script, "steps");
    for (const sim::Fault& fault : plan_.faults) {
      if (!fault.is_old_topic) write_step(fault, new_row(steps));
    }
    member_in(script, "until_ms") = millis_value(plan_.until);
    member_in(script, "settling_ms") = integer_value(sim::kSettling);
    if (longest) write_open_end(*longest, script);
    write_latencies(new_list(script, "latencies"));
    write_kafka_keys(script);
    for (const std::string_view key : {"cluster", "clients", "faults", "until", "seed"}) {
      if (const Value* part = scenario_.find(key)) member_in(member_in(script, "scenario"), key) = *part;
    }
    for (const sim::IgnoredSetting& setting : settings_left_out(plan_, scenario_)) left_out_.insert(setting.key);
    return {json_text_of(script) + "\n", {left_out_.begin(), left_out_.end()}};
  }

 private:
  Value name_value(model::NodeId node) const {
    return string_value(node == model::kZooKeeper ? "zk" : config_.name_of(node));
  }

  // Adds the keys of a scenario's "config" to `owner`'s, as text.
  void copy_config(const Value* written, Value& owner) {
    Value& config = member_in(owner, "config");
    if (written == nullptr) return;
    for (const Member& member : written->members) {
      if (member.key == kTransactionVersion) continue;  // see write_features()
      if (is_played_key(member.key)) {
        member_in(config, member.key) =
            string_value(member.value.is_string() ? member.value.text : json_of(member.value));
      } else if (member.key != "kraft.version" && member.key != kMetadataVersion &&
                 member.key != "eligible.leader.replicas.version") {
        left_out_.insert(member.key);
      }
    }
  }

  static void write_open_end(const sim::Plan& longest, Value& script) {
    member_in(script, "aftermath_ms") = millis_value(sim::kLongestPlayedAftermath);
    std::vector<Value>& rows = member_in(script, "producers").items;
    for (std::size_t i = 0; i < rows.size(); ++i)
      member_in(rows[i], "open_count") = integer_value(longest.config.producers[i].count);
  }

  void write_kafka_keys(Value& script) const {
    const Value* written = scenario_.find(kOnKafka);
    if (written == nullptr) return;
    for (const Member& member : written->members) {
      if (member.key != kNoteKey) member_in(member_in(script, kOnKafka), member.key) = member.value;
    }
  }

  // Only the cluster has a feature level. The player formats each disk with it.
  void copy_feature_level(Value& server) const {
    const Value* config = cluster_.find("config");
    const Value* level = config != nullptr && config_.is_kraft() ? config->find(kMetadataVersion) : nullptr;
    if (level != nullptr) member_in(member_in(server, "config"), kMetadataVersion) = string_value(level->text);
  }

  void write_latencies(Value& rows) const {
    const sim::LinkSettings& links = plan_.links;
    for (std::size_t way = 0; way < links.by_way.size(); ++way) {
      const auto [least, most] = links.by_way[way];
      if (most <= links.latency_max) continue;
      Value& row = new_row(rows);
      member_in(row, "source") = name_value(model::node_id(way / config_.node_count()));
      member_in(row, "destination") = name_value(model::node_id(way % config_.node_count()));
      member_in(row, "by_us") = integer_value((most.us + least.us) / 2);
      member_in(row, "jitter_us") = integer_value((most.us - least.us) / 2);
    }
    std::vector<std::string> names;
    for (std::size_t node = 0; node < config_.node_count(); ++node)
      names.push_back(name_value(model::node_id(node)).text);
    write_copier_latencies(plan_, scenario_, names, rows);
  }

  void write_features(Value& features) const {
    if (!config_.is_kraft()) return;
    member_in(features, "kraft.version") = integer_value(config_.quorum.kraft_version);
    member_in(features, "eligible.leader.replicas.version") =
        integer_value(config_.quorum.eligible_leader_replicas_version);
    if (const Value* level = part_or_null(cluster_, "config").find(kTransactionVersion))
      member_in(features, kTransactionVersion) = integer_value(whole_number<std::int32_t>(level->text).value_or(0));
  }

  // In a scenario, b1 and c1 may both have the id 1. In Kafka they may not.
  std::int64_t unique_id(model::NodeId server, std::set<std::int64_t>& taken) const {
    constexpr std::int64_t kControllerOffset = 100;
    std::int64_t id = config_.kafka_id(server);
    while (config_.is_controller(server) && !taken.insert(id).second) id += kControllerOffset;
    return id;
  }

  void write_servers(Value& servers) {
    std::vector<model::NodeId> order;
    for (const sim::Start& start : plan_.starts) {
      if (config_.is_broker(start.node) || config_.is_controller(start.node)) order.push_back(start.node);
    }
    order.insert(order.end(), plan_.down.begin(), plan_.down.end());
    std::set<std::int64_t> taken;
    for (std::size_t i = 1; i <= config_.brokers.size(); ++i) taken.insert(config_.kafka_id(model::node_id(i)));
    for (const model::NodeId node : order) {
      Value& server = new_row(servers);
      member_in(server, "name") = name_value(node);
      member_in(server, "id") = integer_value(unique_id(node, taken));
      Value& roles = new_list(server, "roles");
      if (config_.is_broker(node)) roles.items.push_back(string_value("broker"));
      if (config_.is_controller(node) || config_.voters.contains(node))
        roles.items.push_back(string_value("controller"));
      member_in(server, "voter") = truth_value(config_.voters.contains(node));
      member_in(server, "bootstrap") = truth_value(config_.bootstrap_servers().contains(node));
      member_in(server, "down") = truth_value(std::ranges::binary_search(plan_.down, node));
      member_in(server, "ephemeral") = truth_value(std::ranges::binary_search(plan_.ephemeral, node));
      copy_config(cluster_.find("config"), server);
      copy_feature_level(server);
      if (const Value* own = cluster_.find("per_broker")) copy_config(own->find(config_.name_of(node)), server);
      if (config_.is_broker(node) && config_.rack_of(node) != model::kNoRack) {
        member_in(member_in(server, "config"), "broker.rack") =
            string_value(config_.racks[static_cast<std::size_t>(node) - 1]);
      }
    }
  }

  void write_topics(Value& topics) {
    for (std::size_t i = 0; i < config_.topics.size(); ++i) {
      if (!config_.can_create(model::topic_id(i))) continue;
      const model::TopicConfig& topic = config_.topics[i];
      Value& row = new_row(topics);
      member_in(row, "name") = string_value(topic.name);
      member_in(row, "assignment") = partitions_value(topic.assignment, config_);
      copy_config(cluster_.find("topics")->find(topic.name)->find("config"), row);
      member_in(row, "at_boot") = truth_value(std::ranges::any_of(
          plan_.faults, [&](const sim::Fault& fault) { return fault.is_old_topic && model::index(fault.topic) == i; }));
    }
  }

  // `kind` is "producer" or "consumer".
  void write_clients(std::string_view kind, Value& rows) {
    const Value* clients = scenario_.find("clients");
    if (clients == nullptr) return;
    for (const Value& written : clients->items) {
      if (written.find(kind) == nullptr) continue;
      const bool is_producer = kind == "producer";
      const model::NodeId node =
          is_producer ? config_.producer_id(rows.items.size()) : config_.consumer_id(rows.items.size());
      const model::TopicId topic = is_producer ? config_.producer(node).topic : config_.consumer(node).topic;
      Value& row = new_row(rows);
      member_in(row, "name") = name_value(node);
      member_in(row, "topic") = string_value(config_.topics[model::index(topic)].name);
      member_in(row, "version") =
          written.find("version") == nullptr ? Value{} : string_value(sim::version_of(plan_, node));
      if (const Value* library = written.find("library")) member_in(row, "library") = *library;
      member_in(row, "start_ms") = millis_value(std::ranges::find(plan_.starts, node, &sim::Start::node)->at);
      if (is_producer) {
        write_records(config_.producer(node), row);
        write_kafka_members(written, row);
        member_in(member_in(row, "config"), "acks") = string_value(written.find("acks")->text);
      } else {
        const auto seek = config_.consumer(node).seek;
        member_in(row, "seek") = seek ? integer_value(*seek) : Value{};
        if (config_.consumer(node).subscribes) member_in(row, "subscribes") = truth_value(true);
      }
      copy_client_config(part_or_null(written, "config"), node, row);
    }
  }

  // The player turns the names of a bootstrap list into addresses.
  void copy_client_config(Value settings, model::NodeId client, Value& row) {
    if (bootstrap_ids_of(part_or_null(settings, kBootstrapServers).text)) erase_member(settings, kBootstrapServers);
    copy_config(&settings, row);
    const std::string names = bootstrap_text_of(config_.bootstrap_of(client));
    if (!names.empty()) member_in(member_in(row, "config"), kBootstrapServers) = string_value(names);
  }

  void write_copiers(Value& script) {
    for (const Value& client : part_or_null(scenario_, "clients").items) {
      if (!is_copier(client)) continue;
      Value& rows = script.find("copiers") != nullptr ? member_in(script, "copiers") : new_list(script, "copiers");
      copy_config(client.find("config"), rows.items.emplace_back(copier_row(client)));
    }
  }

  static void write_records(const model::ProducerConfig& producer, Value& row) {
    member_in(row, "interval_us") = integer_value(producer.interval.us);
    member_in(row, "burst") = integer_value(producer.burst);
    member_in(row, "count") = integer_value(producer.count);
    member_in(row, "value_bytes") = integer_value(producer.record_bytes);
    Value& partitions = new_list(row, "partitions");
    for (const std::int32_t number : producer.partitions) partitions.items.push_back(integer_value(number));
    if (!producer.keys.empty()) member_in(row, "keys") = integer_value(std::ssize(producer.keys));
  }

  void write_trigger(const sim::Fault& fault, Value& step) const {
    if (fault.when_state) member_in(step, "when_state") = scripted_condition(*fault.when_state, config_);
    if (!fault.when_place.empty()) member_in(step, "place") = tree_of_json(fault.when_place);
    if (fault.when) {
      Value& when = member_in(step, "when");
      member_in(when, "fact") = string_value(std::string(model::fact_rows()[fault.when->fact].name));
      Value& fields = member_in(when, "fields");
      for (const auto& [key, text] : fault.when->fields) member_in(fields, key) = string_value(text);
    }
    // Without "since", a fact of the boot counts too.
    if (fault.waits_from >= sim::Time{0}) member_in(step, "waits_from_ms") = millis_value(fault.waits_from);
    member_in(step, "after_ms") = millis_value(fault.after);
    member_in(step, "times") = integer_value(fault.times);
  }

  void write_targets(const std::vector<sim::Target>& targets, std::string_view key, Value& step) const {
    if (targets.empty()) return;
    Value& list = new_list(step, key);
    std::vector<sim::Target> fixed;
    for (const sim::Target& target : targets) {
      if (target.form == sim::Target::Form::external) {
        write_external_target(target, plan_, new_row(list));
        continue;
      }
      const std::string_view role = role_of_target(target);
      const auto partition = target.form == sim::Target::Form::coordinator ? sim::coordinator_partition(target, config_)
                                                                           : target.partition;
      if (role.empty() || !partition) {
        fixed.push_back(target);
        continue;
      }
      Value& row = new_row(list);
      member_in(row, "role") = string_value(std::string(role));
      if (role != "controller") member_in(row, "partition") = string_value(config_.name_of(*partition));
      if (role == "replica") member_in(row, "rank") = integer_value(target.rank);
    }
    const std::vector<model::NodeId> nodes =
        key == "who" ? sim::resolve(fixed, world_.view()) : sim::resolve_side(fixed, world_.view());
    for (const model::NodeId node : nodes) member_in(new_row(list), "node") = name_value(node);
    if (key == "who") return;
    for (const Value& name : copiers_in_racks(fixed, scenario_)) member_in(new_row(list), "node") = name;
  }

  void write_act(const sim::Fault& fault, Value& step) const {
    using enum sim::FaultKind;
    if (fault.kind == elect || fault.kind == reassign)
      member_in(step, "partition") = string_value(config_.name_of(fault.partition));
    if (fault.kind == elect) member_in(step, "unclean") = truth_value(fault.unclean);
    if (fault.kind == reassign) member_in(step, "replicas") = partitions_value({fault.replicas}, config_).items.front();
    if (fault.kind == create_topic)
      member_in(step, "topic") = string_value(config_.topics[model::index(fault.topic)].name);
    if (fault.external) set_members(step, tree_of_json(fault.external->played));
    if (fault.kind != alter_config) return;
    member_in(step, "topic") = string_value(config_.topics[model::index(fault.alteration.topic)].name);
    Value& config = member_in(step, "config");
    if (const auto least = fault.alteration.min_insync_replicas) {
      member_in(config, "min.insync.replicas") = string_value(std::to_string(*least));
    }
    if (const auto unclean = fault.alteration.unclean_leader_election_enable) {
      member_in(config, "unclean.leader.election.enable") = string_value(*unclean ? "true" : "false");
    }
  }

  void write_step(const sim::Fault& fault, Value& step) const {
    member_in(step, "do") = string_value(std::string(traits_of(fault).name));
    member_in(step, "text") = string_value(text_of_step(fault));
    if (sim::has_trigger(fault)) {
      write_trigger(fault, step);
    } else {
      member_in(step, "at_ms") = millis_value(fault.at);
      if (keeps_microseconds_ && fault.at.us % 1'000 != 0) member_in(step, "at_us") = integer_value(fault.at.us);
    }
    if (fault.lasts) member_in(step, "for_ms") = millis_value(*fault.lasts);
    write_targets(fault.who, "who", step);
    write_targets(fault.from, "from", step);
    write_targets(fault.to, "to", step);
    if (!fault.from.empty()) member_in(step, "one_way") = truth_value(fault.one_way);
    if (fault.kind == sim::FaultKind::delay || fault.kind == sim::FaultKind::slow_disk) {
      member_in(step, "by_us") = integer_value(fault.by.us);
      member_in(step, "jitter_us") = integer_value(fault.jitter.us);
    }
    write_act(fault, step);
  }

  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  const Value& scenario_;
  const Value& cluster_;
  bool keeps_microseconds_;
  sim::World world_;  // at 0
  std::set<std::string> left_out_;
};

}  // namespace

Value scripted_condition(const sim::Condition& condition, const model::ClusterConfig& config) {
  Value state = tree_of_json("{}");
  using Word = sim::Condition::Word;
  const StateWord& word = *std::ranges::find(kStateWords, condition.word, &StateWord::kind);
  member_in(state, "word") = string_value(std::string(word.word));
  if (word.takes_partition) member_in(state, "partition") = string_value(config.name_of(condition.partition));
  if (word.takes_broker) member_in(state, "broker") = string_value(config.name_of(condition.broker));
  if (!word.takes_broker) {
    Value& nodes = new_list(state, "nodes");
    for (const model::NodeId node : condition.nodes) nodes.items.push_back(string_value(config.name_of(node)));
  } else if (condition.word == Word::role) {
    const bool leads = condition.role == model::Role::leader;
    member_in(state, "role") = string_value(leads                                     ? "leader"
                                            : condition.role == model::Role::follower ? "follower"
                                                                                      : "none");
  } else if (word.takes_partition) {
    member_in(state, "least") = integer_value(condition.least);
    if (condition.most != sim::Condition::kNoLimit) member_in(state, "most") = integer_value(condition.most);
  } else {
    member_in(state, "yes") = truth_value(condition.yes);
  }
  return state;
}

Script script_of(const std::string& name, const sim::Plan& plan, const Value& scenario, bool keeps_microseconds) {
  return ScriptWriter(plan, scenario, keeps_microseconds).write(name);
}

Script inspected_script_of(const std::string& name, const sim::Plan& plan, const Value& origin,
                           const std::vector<std::string>& settings, bool keeps_microseconds) {
  sim::Plan played = sim::with_last_writes(plan);
  fix_times(played);
  std::optional<sim::Plan> longest;
  if (plan.origins.has_open_end && !needs_application(plan)) longest = with_later_end(plan, kUntilMax);
  const Value scenario = played_scenario(played, origin, settings);
  return ScriptWriter(played, scenario, keeps_microseconds).write(name, longest);
}

}  // namespace scenarios
