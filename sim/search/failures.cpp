#include "sim/search/failures.h"

#include <algorithm>
#include <set>

#include "model/invariants/history/write_history.h"
#include "model/text.h"
#include "sim/kernel/boot.h"
#include "sim/search/draw.h"

namespace sim {
namespace {

constexpr std::string_view kIsolated = " is cut off from the cluster";  // follows a name

using Machines = std::vector<model::NodeId>;

constexpr model::Duration kSlowWrite = model::seconds(2), kRestart = model::seconds(30);

model::Duration whole_seconds(model::Duration time) { return model::seconds((time.us + 999'999) / 1'000'000); }

class Catalogue {
 public:
  Catalogue(const Plan& plan, StruckPartitions struck)
      : plan_(plan), config_(plan.config), partitions_(used_partitions(plan.config)) {
    if (config_.controllers == 0) deciders_.assign(config_.voters.begin(), config_.voters.end());
    for (std::int32_t i = 1; i <= config_.controllers; ++i) deciders_.push_back(config_.controller(i));
    std::set<model::NodeId> machines(deciders_.begin(), deciders_.end());
    for (const model::PartitionId p : partitions_) machines.insert(replicas_of(p).begin(), replicas_of(p).end());
    for (std::size_t p = 0; struck == StruckPartitions::all && p < config_.partitions.size(); ++p)
      machines.insert(replicas_of(model::partition_id(p)).begin(), replicas_of(model::partition_id(p)).end());
    if (!config_.is_kraft()) {
      deciders_ = {model::kZooKeeper};
      machines.insert(first_to_boot(plan));
    }
    machines_.assign(machines.begin(), machines.end());
  }

  std::vector<Failure> singles() {
    const model::Duration pause = whole_seconds(pace_of(config_).session * 3 / 2);
    for (const model::NodeId node : machines_) add_of(node, FaultKind::crash, " crashes");
    for (const model::NodeId node : machines_) add_of(node, FaultKind::power_loss, " loses power");
    add_racks();
    for (const model::NodeId node : machines_) {
      add_of(node, FaultKind::wipe, " loses its disk");
      add_of(node, FaultKind::stop, " is restarted", kRestart);
      add_of(node, FaultKind::pause, " pauses for " + std::to_string(pause.us / 1'000'000) + " s", pause);
      add_of(node, FaultKind::slow_disk, " has a slow disk").by = kSlowWrite;
    }
    for (const model::NodeId node : machines_) add_cuts(node);
    for (const model::PartitionId p : partitions_) add_reassignments(p);
    return std::move(found_);
  }

  std::vector<Failure> others() {
    std::set<model::TopicId> topics;
    for (const model::PartitionId p : partitions_) {
      topics.insert(config_.partitions[index(p)].topic);
      add_act(FaultKind::elect, p, "the preferred leader of " + config_.name_of(p) + " is elected");
      add_act(FaultKind::elect, p, "an unclean leader of " + config_.name_of(p) + " is elected").unclean = true;
    }
    for (const model::TopicId topic : topics) add_settings(topic);
    for (std::size_t i = 0; i < config_.consumers.size(); ++i) {
      if (config_.consumers[i].has_group_id()) add_of(config_.consumer_id(i), FaultKind::crash, " crashes");
    }
    for (const model::NodeId node : is_about_disks(plan_) ? machines_ : Machines{}) {
      add_of(node, FaultKind::fail_disk, " has a failed disk");
      add_of(node, FaultKind::hang_disk, " has a hung disk");
    }
    if (!config_.is_kraft()) {
      add_of(model::kZooKeeper, FaultKind::crash, " crashes");
      add_of(model::kZooKeeper, FaultKind::pause, " pauses");
      add(FaultKind::move_controller, "the controller is moved", {}, false);
    } else if (config_.quorum.kraft_version > 0) {
      for (const model::NodeId node : deciders_) {
        add(FaultKind::add_voter, config_.name_of(node) + " becomes a voter", {node}, false).who = targets({node});
        add(FaultKind::remove_voter, config_.name_of(node) + " leaves the voters", {node}, false).who = targets({node});
      }
    }
    return std::move(found_);
  }

 private:
  const model::Replicas& replicas_of(model::PartitionId p) const { return first_replicas(config_, p); }

  std::vector<Target> targets(const Machines& nodes, model::NodeId but = model::kNoNode) const {
    std::vector<Target> all;
    for (const model::NodeId node : nodes) {
      if (node != but) all.push_back(node_target(plan_, node));
    }
    return all;
  }

  Fault& add(FaultKind kind, const std::string& words, const Machines& hits, bool needs_repair) {
    found_.push_back({{}, words, hits, needs_repair});
    found_.back().fault.kind = kind;
    return found_.back().fault;
  }

  Fault& add_of(model::NodeId node, FaultKind kind, const std::string& does,
                std::optional<model::Duration> lasts = {}) {
    Fault& fault = add(kind, config_.name_of(node) + does, {node}, !lasts);
    fault.who = targets({node});
    fault.lasts = lasts;
    return fault;
  }

  Fault& add_act(FaultKind kind, model::PartitionId p, const std::string& words) {
    Fault& fault = add(kind, words, {replicas_of(p).begin(), replicas_of(p).end()}, false);
    fault.partition = p;
    return fault;
  }

  void add_cut(const Machines& hits, std::vector<Target> from, std::vector<Target> to, bool one_way,
               const std::string& words) {
    if (from.empty() || to.empty()) return;
    Fault& fault = add(FaultKind::cut, words, hits, true);
    fault.from = std::move(from);
    fault.to = std::move(to);
    fault.one_way = one_way;
  }

  void add_cuts(model::NodeId node) {
    const std::string name = config_.name_of(node);
    std::vector<Target> all;
    const auto add_ways = [&](const std::vector<Target>& side, const std::string& whom) {
      add_cut({node}, targets({node}), side, false, name + " is cut off from " + whom);
      add_cut({node}, targets({node}), side, true, name + " cannot send to " + whom);
      add_cut({node}, side, targets({node}), true, name + " cannot hear " + whom);
      all.insert(all.end(), side.begin(), side.end());
    };
    add_ways(targets(deciders_, node), config_.is_kraft() ? "the controllers" : "ZooKeeper");
    const bool is_broker = config_.is_broker(node);
    if (is_broker && config_.brokers.size() == 1) return;
    Target brokers = node_target(plan_, is_broker ? node : model::kNoNode);
    brokers.form = is_broker ? Target::Form::others : Target::Form::brokers;
    brokers.text = is_broker ? "others(" + name + ")" : "brokers";
    add_ways({brokers}, is_broker ? "the other brokers" : "the brokers");
    add_cut({node}, targets({node}), all, false, name + std::string(kIsolated));
  }

  void add_racks() {
    std::set<std::string_view> racks;
    for (const model::NodeId node : machines_) racks.insert(plan_.place_of(node));
    racks.erase("");
    for (const FaultKind kind : {FaultKind::power_loss, FaultKind::cut}) {
      for (const std::string_view name : racks) {
        Machines inside, outside;
        for (std::size_t id = config_.is_kraft() ? 1 : 0; id < config_.node_count(); ++id) {
          (plan_.place_of(model::node_id(id)) == name ? inside : outside).push_back(model::node_id(id));
        }
        Target rack;
        rack.form = Target::Form::rack;
        rack.rack = name;
        rack.text = "rack(" + rack.rack + ")";
        const std::string words = "rack " + rack.rack;
        if (kind != FaultKind::cut) {
          add(kind, words + " loses power", inside, true).who = {rack};
          continue;
        }
        add_cut(inside, {rack}, targets(outside), false, words + " is cut off");
        // Clients still reach it. Its brokers then tell them of each other, and of a leader that is none.
        const auto is_client = [&](model::NodeId id) { return config_.is_producer(id) || config_.is_consumer(id); };
        if (std::erase_if(outside, is_client) > 0 && inside.size() > 1)
          add_cut(inside, {rack}, targets(outside), false, words + std::string(kIsolated));
      }
    }
  }

  // Another broker takes the place of the leader, or of the last replica. Without one the order changes.
  void add_reassignments(model::PartitionId p) {
    const model::Replicas& before = replicas_of(p);
    std::size_t spare = 1;
    while (before.contains(model::node_id(spare))) ++spare;
    for (const std::size_t place : std::set<std::size_t>{0, before.size() - 1}) {
      model::Replicas after = before;
      if (spare <= config_.brokers.size()) {
        after[place] = model::node_id(spare);
      } else {
        std::swap(after[0], after[place]);
      }
      if (after == before) continue;
      add_act(FaultKind::reassign, p, "the partition is reassigned to " + model::text_of(after, config_)).replicas =
          after;
    }
  }

  void add_settings(model::TopicId id) {
    const model::TopicConfig& topic = config_.topics[index(id)];
    const auto add_change = [&](const model::AlterConfig& change) {
      add_act(FaultKind::alter_config, config_.partition_of(id, 0), "a setting of " + topic.name + " is changed")
          .alteration = change;
    };
    add_change({id, {}, !topic.unclean_leader_election_enable});
    for (std::int32_t least = 1; least <= static_cast<std::int32_t>(topic.assignment.front().size()); ++least) {
      if (least != topic.min_insync_replicas) add_change({id, least, {}});
    }
  }

  const Plan& plan_;
  const model::ClusterConfig& config_;
  std::vector<model::PartitionId> partitions_;
  Machines deciders_;  // ZooKeeper, or the controllers of KRaft mode
  Machines machines_;
  std::vector<Failure> found_;
};

}  // namespace

Pace pace_of(const model::ClusterConfig& config) {
  Pace pace;
  for (const model::BrokerSettings& broker : config.brokers) {
    pace.session = std::max(pace.session, config.is_kraft() ? config.quorum.broker_session_timeout
                                                            : broker.zookeeper_session_timeout + config.zookeeper_tick);
    pace.notice = std::max({pace.notice, broker.replica_lag_time_max * 3 / 2, pace.session + broker.request_timeout});
  }
  // A run lasts a day at most, and people turn time-outs off with huge numbers.
  constexpr model::Duration kSlowest = model::seconds(1'800);
  return {whole_seconds(std::min(pace.session, kSlowest)), whole_seconds(std::min(pace.notice, kSlowest))};
}

std::vector<model::PartitionId> used_partitions(const model::ClusterConfig& config) {
  std::set<model::TopicId> topics;
  for (const model::ProducerConfig& producer : config.producers) topics.insert(producer.topic);
  for (const model::ConsumerConfig& consumer : config.consumers) topics.insert(consumer.topic);
  std::vector<model::PartitionId> used;
  for (std::size_t p = 0; p < config.partitions.size(); ++p) {
    if (topics.empty() || topics.contains(config.partitions[p].topic)) used.push_back(model::partition_id(p));
  }
  for (const model::ConsumerConfig& consumer : config.consumers) {
    if (consumer.has_group_id() && std::ranges::count(used, consumer.offsets_partition()) == 0)
      used.push_back(consumer.offsets_partition());
  }
  return used;
}

bool is_about_disks(const Plan& plan) {
  const auto flushes = [](const model::TopicConfig& topic) {
    return topic.flush_messages != model::kInherited || topic.flush_ms != model::kInherited;
  };
  const auto flushes_all = [](const model::BrokerSettings& broker) {
    return broker.log_flush_interval_messages != model::kNoFlush || broker.log_flush_interval_ms != model::kInherited;
  };
  const auto hits_disk = [](const Fault& fault) {
    return fault.kind == FaultKind::fail_disk || fault.kind == FaultKind::hang_disk;
  };
  return plan.config.startup.log_recovery.us > 0 || model::has_any(plan.config.topics, flushes) ||
         model::has_any(plan.config.brokers, flushes_all) || model::has_any(plan.faults, hits_disk);
}

std::vector<model::NodeId> servers_of(const model::ClusterConfig& config) {
  std::vector<model::NodeId> servers;
  for (std::size_t id = config.is_kraft() ? 1 : 0; id < config.first_consumer(); ++id) {
    if (!config.is_producer(model::node_id(id))) servers.push_back(model::node_id(id));
  }
  return servers;
}

std::vector<Failure> single_failures(const Plan& plan, StruckPartitions struck) {
  return Catalogue(plan, struck).singles();
}
std::vector<Failure> other_failures(const Plan& plan) { return Catalogue(plan, StruckPartitions::used).others(); }

Time end_of(const Schedule& schedule) {
  Time end;
  for (const Fault& fault : schedule.faults) end = std::max(end, fault.at + fault.lasts.value_or(model::Duration{}));
  return end;
}

Plan with_schedule(const Plan& plan, const Schedule& schedule, Time until) {
  constexpr std::int64_t kRecordsMost = 1'000'000;  // keeps each run of a search short
  Plan made = plan;
  made.seed = schedule.seed;
  fit_boot(made);
  made.until = until;
  for (const Fault& fault : schedule.faults) {
    made.faults.push_back(fault);
    made.config.topic_configs_change |= fault.kind == FaultKind::alter_config;
  }
  std::stable_sort(made.faults.begin() + static_cast<std::ptrdiff_t>(plan.faults.size()), made.faults.end(),
                   [](const Fault& a, const Fault& b) { return a.at < b.at; });
  for (const Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node)) continue;
    model::ProducerConfig& producer = made.config.producers[plan.config.producer_index(start.node)];
    const auto due_until = [&](Time end) { return ((end - start.at).us / producer.interval.us + 1) * producer.burst; };
    if (producer.count != due_until(plan.until)) continue;
    producer.count =
        static_cast<std::int32_t>(std::min(due_until(until), std::max<std::int64_t>(kRecordsMost, producer.count)));
  }
  return made;
}

bool is_sensible(const Fault& fault, const model::ClusterConfig& config) {
  for (const Target& a : fault.from) {
    if (std::any_of(fault.to.begin(), fault.to.end(), [&](const Target& b) { return a.text == b.text; })) return false;
  }
  if (fault.kind == FaultKind::clock_rate) return fault.per_mille != 1'000;
  const bool needs_server =
      fault.kind == FaultKind::stop || fault.kind == FaultKind::slow_disk || fault.kind == FaultKind::expire_session;
  return !needs_server || std::none_of(fault.who.begin(), fault.who.end(),
                                       [&](const Target& who) { return config.is_consumer(who.node); });
}

}  // namespace sim
