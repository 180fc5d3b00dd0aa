#include "scenarios/write/writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenarios/json/json_edits.h"
#include "scenarios/json/quantities.h"
#include "scenarios/loader.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/own_invariants.h"
#include "scenarios/plan/places.h"
#include "scenarios/plan/props.h"
#include "scenarios/plan/settings.h"
#include "scenarios/schema.h"
#include "scenarios/write/cuts.h"
#include "scenarios/write/typed_settings.h"
#include "sim/kernel/fault_moment.h"

namespace scenarios {
namespace {

Value targets_value(const std::vector<sim::Target>& targets) {
  std::vector<std::string> names;
  for (const sim::Target& target : targets) names.push_back(target.text);
  return strings_value(names);
}

Value percent_value(std::int32_t per_mille) {
  return string_value(per_mille % 10 == 0 ? fmt::format("{}%", per_mille / 10)
                                          : fmt::format("{}.{}%", per_mille / 10, per_mille % 10));
}

Value throttle_value(std::int64_t bytes) {
  return string_value(bytes == model::kUnthrottled ? "none" : fmt::format("{}B/s", bytes));
}

// --- faults ---------------------------------------------------------------------------------------

Value subject_value(const sim::Fault& fault, const model::ClusterConfig& config) {
  using enum sim::FaultKind;
  if (fault.kind == elect || fault.kind == reassign) return string_value(config.name_of(fault.partition));
  if (fault.kind == create_topic) return string_value(config.topics[index(fault.topic)].name);
  if (fault.kind == alter_config) return string_value(config.topics[index(fault.alteration.topic)].name);
  if (fault.kind == move_controller) return tree_of_json("true");
  if (fault.kind == throttle) return throttle_value(*fault.throttle);
  if (fault.kind == heal && fault.from.empty()) return string_value("all");
  if (fault.from.empty())
    return fault.who.size() == 1 ? string_value(fault.who.front().text) : targets_value(fault.who);
  Value sides = tree_of_json("[]");
  sides.items.push_back(targets_value(fault.from));
  if (!fault.to.empty()) sides.items.push_back(targets_value(fault.to));
  return sides;
}

void write_moment(const sim::Fault& fault, Value& entry) {
  if (!has_trigger(fault)) {
    member_in(entry, "at") = time_value({fault.at.us});
    return;
  }
  if (fault.when_text.empty()) {
    ENSURE(fault.when && fault.when->fields.empty());  // as dice draw it
    member_in(member_in(entry, "when"), "fact") = string_value(std::string(model::fact_rows()[fault.when->fact].name));
  } else {
    member_in(entry, "when") = tree_of_json(fault.when_text);
  }
  if (fault.waits_from.us >= 0) member_in(entry, "since") = time_value({fault.waits_from.us});
  if (fault.after.us != 0) member_in(entry, "after") = time_value(fault.after);
  if (fault.times != 1) member_in(entry, "times") = integer_value(fault.times);
}

Value fault_value(const sim::Fault& fault, const model::ClusterConfig& config) {
  Value entry = tree_of_json("{}");
  const auto put = [&](std::string_view key, Value value) { member_in(entry, key) = std::move(value); };
  const auto put_in = [&](std::string_view part, std::string_view key, Value value) {
    member_in(member_in(entry, part), key) = std::move(value);
  };
  write_moment(fault, entry);
  put(traits_of(fault).name, subject_value(fault, config));
  if (fault.one_way) put("one_way", tree_of_json("true"));
  if (fault.by.us != 0) put("by", time_value(fault.by));
  if (fault.jitter.us != 0) put("jitter", time_value(fault.jitter));
  if (fault.kind == sim::FaultKind::lose) put("ratio", percent_value(fault.per_mille));
  if (fault.kind == sim::FaultKind::clock_rate) put("rate", percent_value(fault.per_mille));
  if (fault.kind == sim::FaultKind::slow_disk && fault.per_mille != 0)
    put("factor", integer_value(fault.per_mille / 1'000));
  if (fault.external) set_members(entry, tree_of_json(fault.external->written));
  if (fault.unclean) put("type", string_value("unclean"));
  if (fault.kind == sim::FaultKind::reassign) {
    std::vector<std::string> names;
    for (const model::NodeId replica : fault.replicas) names.push_back(config.name_of(replica));
    put("to", strings_value(names));
    if (fault.throttle) put("throttle", throttle_value(*fault.throttle));
  }
  if (const auto least = fault.alteration.min_insync_replicas)
    put_in("config", "min.insync.replicas", integer_value(*least));
  if (const auto unclean = fault.alteration.unclean_leader_election_enable) {
    put_in("config", "unclean.leader.election.enable", tree_of_json(*unclean ? "true" : "false"));
  }
  if (fault.throttled_leaders) put_in("config", kThrottledLeaders, string_value(*fault.throttled_leaders));
  if (fault.throttled_followers) put_in("config", kThrottledFollowers, string_value(*fault.throttled_followers));
  if (fault.lasts) put("for", time_value(*fault.lasts));
  if (fault.pin_connect) put_in("pins", "connect", time_value(*fault.pin_connect));
  if (fault.pin_register) put_in("pins", "registration", time_value(*fault.pin_register));
  if (fault.pin_isr_check) put_in("pins", "isr_check", time_value(*fault.pin_isr_check));
  return entry;
}

// --- settings -------------------------------------------------------------------------------------

// Writes what `wanted` has and `read` has not into the object that `place(row)` returns.
template <typename Owner, typename Place>
void write_settings(std::span<const Setting<Owner>> rows, const Owner& wanted, const Owner& read, const Place& place) {
  if (wanted == read) return;
  for (const Setting<Owner>& row : rows) {
    const std::string text = value_text(row, wanted);
    if (text == value_text(row, read)) continue;
    if (text.empty() && row.kind == SettingKind::integer) continue;  // inherited
    const bool is_words = row.kind == SettingKind::text || row.kind == SettingKind::word;
    member_in(place(row), row.key) = is_words ? string_value(text) : tree_of_json(text);
  }
}

void write_servers(const model::ClusterConfig& wanted, const model::ClusterConfig& read, bool is_for_all,
                   Value& cluster) {
  const auto of_all = [&](const auto&) -> Value& { return member_in(cluster, "config"); };
  write_settings(quorum_settings(), wanted.quorum, read.quorum, of_all);
  for (std::size_t i = 0; i < wanted.brokers.size(); ++i) {
    write_settings(broker_settings(), wanted.brokers[i], read.brokers[i], [&](const auto& row) -> Value& {
      return is_for_all ? of_all(row)
                        : member_in(member_in(cluster, "per_broker"), wanted.name_of(model::node_id(i + 1)));
    });
  }
  for (std::size_t i = 0; !is_for_all && i < wanted.topics.size(); ++i) {
    if (!wanted.can_create(model::topic_id(i))) continue;
    Value& topic = member_in(cluster, "topics").members[i].value;
    write_settings(topic_settings(), wanted.topics[i], read.topics[i],
                   [&](const auto&) -> Value& { return member_in(topic, "config"); });
  }
}

void write_bootstrap_list(const model::BootstrapIds& wanted, const model::BootstrapIds& read, Value& client) {
  if (wanted == read) return;
  Value& config = member_in(client, "config");
  if (wanted.empty()) return erase_member(config, kBootstrapServers);
  member_in(config, kBootstrapServers) = string_value(bootstrap_text_of(wanted));
}

void write_clients(const model::ClusterConfig& wanted, const model::ClusterConfig& read, Value& clients) {
  std::size_t producers = 0, consumers = 0;
  for (Value& client : clients.items) {
    if (is_copier(client)) continue;
    const auto config = [&](const auto&) -> Value& { return member_in(client, "config"); };
    if (client.find("consumer") != nullptr) {
      write_settings(consumer_settings(wanted.consumers[consumers].library), wanted.consumers[consumers],
                     read.consumers[consumers], config);
      write_bootstrap_list(wanted.consumers[consumers].bootstrap_servers, read.consumers[consumers].bootstrap_servers,
                           client);
      ++consumers;
      continue;
    }
    const model::ProducerConfig &producer = wanted.producers[producers], &was = read.producers[producers];
    ++producers;
    if (producer.count != was.count) member_in(client, "count") = integer_value(producer.count);
    const auto is_acks = [&](const Member& member) { return client_key_of(producer.library, member.key) == "acks"; };
    std::size_t moved = 0;  // out of its config, so that later edits have to change only one place
    for (Member& part : client.members) moved += std::erase_if(part.value.members, is_acks);
    if (producer.acks != was.acks || moved > 0) {
      member_in(client, "acks") =
          producer.acks == model::Acks::all ? string_value("all") : integer_value(static_cast<int>(producer.acks));
    }
    write_settings(producer_settings(producer.library), producer, was, config);
    write_bootstrap_list(producer.bootstrap_servers, was.bootstrap_servers, client);
  }
}

void write_release(const sim::Plan& plan, Value& cluster) {
  erase_member(cluster, "note");
  member_in(cluster, "mode") = string_value(plan.mode);
  member_in(cluster, "version") = string_value(plan.version);
  const model::NodeId first = sim::first_to_boot(plan);
  if (first != model::NodeId{1} && first != model::kNoNode)
    member_in(cluster, "boots_first") = string_value(plan.config.name_of(first));
  if (!plan.without.empty()) member_in(cluster, "without") = strings_value(plan.without);
  if (plan.config.is_kraft()) return erase_member(cluster, "zookeeper_tick_ms");
  erase_member(cluster, "controllers");
  erase_member(cluster, "voters");
  erase_member(cluster, "bootstrap_servers");
  for (Member& part : cluster.members) {
    if (part.key == "down" || part.key == "ephemeral") std::erase_if(part.value.items, is_other_server);
  }
}

// A topic may be written as its partitions alone, and __consumer_offsets may be implied.
void spell_out_topics(const model::ClusterConfig& config, Value& cluster) {
  if (config.has_application()) member_in(cluster, "topics");
  if (cluster.find("topics") == nullptr) return;
  const auto offsets = std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  if (config.unmet_offsets_replicas > 0) {
    member_in(member_in(cluster, "config"), "offsets.topic.replication.factor") =
        integer_value(config.unmet_offsets_replicas);
  } else if (offsets != config.topics.end() && cluster.find("topics")->find(model::kOffsetsTopic) == nullptr) {
    member_in(member_in(cluster, "topics"), model::kOffsetsTopic) = partitions_value(offsets->assignment, config);
  }
  for (Member& topic : member_in(cluster, "topics").members) {
    if (!topic.value.is_object()) topic.value = tree_of_json("{\"partitions\": " + json_of(topic.value) + "}");
  }
}

void write_changed_settings(const sim::Plan& plan, Value& scenario) {
  // Brokers and topics inherit from the cluster. The second round writes what they do not get from the first.
  for (const bool is_for_all : {true, false}) {
    const std::optional<sim::Plan> read = plan_of_tree(scenario);
    if (!read || read->config == plan.config) break;
    write_servers(plan.config, read->config, is_for_all, member_in(scenario, "cluster"));
    if (scenario.find("clients") != nullptr) write_clients(plan.config, read->config, member_in(scenario, "clients"));
  }
}

// A producer derives these keys from its other keys. A written value would stay when a later --set changes its cause.
void erase_implied_settings(const Value& unchanged, const std::vector<std::string>& typed, Value& scenario) {
  const std::vector<Value>& clients = part_or_null(unchanged, "clients").items;
  for (const std::string_view key : {"enable.idempotence", "delivery.timeout.ms"}) {
    if (last_producer_value(typed, model::Library::librdkafka, key)) continue;  // that library knows every spelling
    Value shorter = scenario;
    bool is_erased = false;
    for (std::size_t i = 0; i < clients.size(); ++i) {
      Value& client = member_in(shorter, "clients").items[i];
      if (part_or_null(client, "config").find(key) == nullptr ||
          part_or_null(clients[i], "config").find(key) != nullptr)
        continue;
      erase_member(member_in(client, "config"), key);
      if (client.find("config")->members.empty()) erase_member(client, "config");
      is_erased = true;
    }
    if (!is_erased) continue;
    const std::optional<sim::Plan> with = plan_of_tree(scenario), without = plan_of_tree(shorter);
    if (with && without && with->config == without->config) scenario = std::move(shorter);
  }
}

}  // namespace

void set_members(Value& object, const Value& members) {
  for (const Member& member : members.members) member_in(object, member.key) = member.value;
}

Value integer_value(std::int64_t number) { return tree_of_json(std::to_string(number)); }

Value string_value(const std::string& text) {
  Value value;
  value.kind = Value::Kind::string;
  value.text = text;
  return value;
}

Value time_value(model::Duration time) {
  const std::int64_t us = time.us < 0 ? -time.us : time.us;
  const bool is_short = us != 0 && us < 1'000'000;
  std::string text = is_short ? fmt::format("{}.{:03}", us / 1'000, us % 1'000)
                              : fmt::format("{}.{:06}", us / 1'000'000, us % 1'000'000);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return string_value(fmt::format("{}{}{}", time.us < 0 ? "-" : "", text, is_short ? "ms" : "s"));
}

std::optional<sim::Plan> plan_of_tree(const Value& scenario) {
  const LoadOptions options{.mode = "", .version = "", .takes_session = true, .is_for_kafka = true};
  return load_scenario("found.json", json_of(scenario), options).value;
}

Value strings_value(const std::vector<std::string>& texts) {
  Value list = tree_of_json("[]");
  for (const std::string& text : texts) list.items.push_back(string_value(text));
  return list;
}

void write_moved_clients(const sim::Plan& plan, Value& scenario) {
  if (plan.schedule_shift.us == 0 || scenario.find("clients") == nullptr) return;
  for (Value& client : member_in(scenario, "clients").items) {
    const Value* name = client.find(client.find("producer") != nullptr ? "producer" : "consumer");
    const auto start = std::ranges::find_if(plan.starts, [&](const sim::Start& one) {
      return name != nullptr && plan.config.name_of(one.node) == name->text;
    });
    if (start == plan.starts.end()) continue;
    if (start->at > sim::Time{0}) member_in(client, "start") = time_value({start->at.us});
    if (!plan.config.is_producer(start->node)) continue;
    const model::ProducerConfig& producer = plan.config.producer(start->node);
    if (client.find("count") != nullptr)
      member_in(client, "count") = integer_value(producer.count - std::ssize(producer.extra_records));
    for (std::size_t i = 0; i < producer.extra_records.size(); ++i)
      member_in(client, "also_at").items.at(i) = time_value({(start->at + producer.extra_records[i]).us});
  }
}

Value scenario_of(const sim::Plan& plan, const Value& origin) {
  Value scenario = origin;
  rename_props(scenario);  // the origin may come from a stored recording or campaign
  for (const char* key : {"$schema", "lesson", "note", "exposes", "faults", "defects"}) erase_member(scenario, key);
  if (std::ranges::all_of(plan.expectations, &sim::Expectation::is_invariant)) erase_member(scenario, "expect");
  if (scenario.find("expect") != nullptr) std::erase_if(member_in(scenario, "expect").items, is_own_invariant);
  for (const sim::Expectation& row : plan.expectations) {
    if (!row.is_invariant()) continue;
    member_in(scenario, "expect").kind = Value::Kind::array;
    member_in(scenario, "expect").items.push_back(tree_of_json(row.json));
  }
  write_release(plan, member_in(scenario, "cluster"));
  if (scenario.find("pins") != nullptr) erase_member(member_in(scenario, "cluster"), "boots_first");
  spell_out_topics(plan.config, member_in(scenario, "cluster"));
  if (!plan.defects.empty()) member_in(scenario, "defects") = strings_value(plan.defects);
  if (plan.config.checks_timeouts) member_in(scenario, "check_timeouts") = tree_of_json("true");
  Value& faults = member_in(scenario, "faults") = tree_of_json("[]");
  for (const sim::Fault& fault : plan.faults) {
    if (!fault.is_old_topic) faults.items.push_back(fault_value(fault, plan.config));
  }
  member_in(scenario, "until") = time_value({plan.until.us});
  member_in(scenario, "seed") = integer_value(static_cast<std::int64_t>(plan.seed));
  write_moved_clients(plan, scenario);
  write_changed_settings(plan, scenario);
  return scenario;
}

void write_options(const sim::Plan& plan, const LoadOptions& options, Value& scenario) {
  if (!options.version.empty()) member_in(member_in(scenario, "cluster"), "version") = string_value(options.version);
  if (!plan.without.empty()) member_in(member_in(scenario, "cluster"), "without") = strings_value(plan.without);
  if (!plan.defects.empty()) member_in(scenario, "defects") = strings_value(plan.defects);
  if (options.settings.empty()) return;
  spell_out_topics(plan.config, member_in(scenario, "cluster"));
  for (const std::string& setting : options.settings) add_unmodelled_setting(plan.config, setting, scenario);
  const Value unchanged = scenario;
  write_changed_settings(plan, scenario);
  erase_implied_settings(unchanged, options.settings, scenario);
}

std::string file_text(Value scenario, const std::string& title, const std::string& story, FoundBy origin) {
  constexpr auto kOrder = std::to_array<std::string_view>({"$schema", "title", "story", "finding", "note", "cluster",
                                                           "defects", "clients", "faults", "until", "seed",
                                                           "check_timeouts", "on_kafka", "expect", "exposes", "pins"});
  erase_member(scenario, "finding");
  if (origin == FoundBy::search)
    member_in(scenario, "finding") =
        tree_of_json(R"({"note": "Of the harms without a limit, only a loss fails a finding."})");
  member_in(scenario, "$schema") = string_value(std::string(kSchemaFile));
  member_in(scenario, "title") = string_value(title);
  member_in(scenario, "story") = string_value(story.substr(0, kStringBytesMax));
  std::string text;
  for (const std::string_view key : kOrder) {
    const Value* value = scenario.find(key);
    if (value == nullptr || (value->is_array() && value->items.empty())) continue;
    std::string lines;  // a client, a fault or an expectation has a line
    for (const Value& item : value->items) lines += (lines.empty() ? "[\n    " : ",\n    ") + json_of(item);
    text += (text.empty() ? "{\n  " : ",\n  ") + json_string(key) + ": " +
            (lines.empty() || key == "defects" ? json_text_of(*value, 2) : lines + "\n  ]");
  }
  return text + "\n}\n";
}

std::string file_name_for(const std::string& words, const std::string& text) {
  constexpr std::size_t kNameLength = 40;
  std::string name;
  for (const char c : words.substr(0, kNameLength)) {
    const bool is_plain = is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    if (is_plain || (!name.empty() && name.back() != '-')) name += is_plain ? c : '-';
  }
  return fmt::format("{}{}{:06x}.json", name, name.empty() || name.back() == '-' ? "" : "-",
                     model::hash_of(text) >> 40U);
}

std::vector<std::string> fault_lines(const sim::Plan& plan) {
  std::vector<std::string> lines;
  for (const sim::Fault& fault : plan.faults) {
    if (fault.is_old_topic) continue;
    lines.push_back(sim::moment_words(fault, scenarios::text_of) + ": " + fault.text);
  }
  return lines;
}

}  // namespace scenarios
