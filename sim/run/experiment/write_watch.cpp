#include "sim/run/experiment/write_watch.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "model/client/reports.h"
#include "sim/kernel/world.h"

namespace sim {
namespace {

// The writes of a long window are alike, and all of them stay in memory.
constexpr std::size_t kWatchedWrites = 20'000;

// Follows the writes of a window until its faults strike.
class WindowWrites {
 public:
  WindowWrites(const Plan& plan, Window window) : config_(plan.config), first_(window.first) {
    for (const Fault& fault : plan.faults) {
      if (fault.window != FaultWindow{window.first, window.second}) continue;
      faults_.push_back(&fault);
      last_ = fault.at;
    }
  }

  bool is_full() const { return writes_.size() >= kWatchedWrites; }
  std::vector<WatchedWrite> take() { return std::move(writes_); }

  // `sender` has sent the message that `node` handles.
  void on_fact(const World& world, Time at, model::NodeId node, model::NodeId sender, const model::Fact& fact) {
    if (at < first_ || at >= last_ || is_full()) return;
    const auto* appended = std::get_if<model::RecordsAppended>(&fact);
    const auto* answered = std::get_if<model::AcksAllAnswered>(&fact);
    if (appended != nullptr && appended->as_leader) {
      add_write(world, {sender, appended->partition, appended->base_offset + appended->count, {}, {}, at}, node);
    } else if (appended != nullptr) {
      complete(uncopied_[{appended->partition, node}], appended->base_offset + appended->count, &WatchedWrite::copied,
               at);
    } else if (answered != nullptr) {
      complete(unanswered_[answered->partition], answered->base_offset + answered->count, &WatchedWrite::answered, at);
    }
  }

 private:
  void complete(std::vector<std::size_t>& open, model::Offset end, std::optional<Time> WatchedWrite::*stage, Time at) {
    auto next = open.begin();
    for (; next != open.end() && writes_[*next].end <= end; ++next) writes_[*next].*stage = at;
    open.erase(open.begin(), next);
  }

  void add_write(const World& world, WatchedWrite write, model::NodeId leader) {
    const model::PartitionState* state = world.partition_state(write.partition);
    if (state == nullptr || write.producer == model::kNoNode || !config_.is_producer(write.producer)) return;
    std::vector<model::NodeId> near, far;
    for (const Fault* fault : faults_) {
      std::ranges::copy(resolve(fault->who, world.view()), std::back_inserter(near));
      std::ranges::copy(resolve_side(fault->from, world.view()), std::back_inserter(near));
      std::ranges::copy(resolve_side(fault->to, world.view()), std::back_inserter(far));
      const bool moves_leader = fault->kind == FaultKind::elect || fault->kind == FaultKind::reassign;
      if (moves_leader && fault->partition == write.partition) near.push_back(leader);
    }
    const auto is_hit = [&](model::NodeId node) {
      return std::ranges::contains(near, node) || std::ranges::contains(far, node);
    };
    if (model::has_any(state->isr, is_hit)) write.struck = Struck::follower;
    if (is_hit(write.producer)) write.struck = Struck::producer;
    if (is_hit(leader)) write.struck = std::ranges::contains(near, leader) ? Struck::leader : Struck::leaders_link;
    if (write.struck == Struck::nothing) return;
    write.successor = model::kNoNode;
    for (const model::NodeId replica : world.assignment(write.partition)) {
      if (write.successor == model::kNoNode && replica != leader && state->isr.contains(replica) &&
          !std::ranges::contains(near, replica))
        write.successor = replica;
    }
    std::vector<std::size_t>& lacking = uncopied_[{write.partition, write.successor}];
    write.is_queued = !lacking.empty();
    lacking.push_back(writes_.size());
    if (config_.producer(write.producer).acks == model::Acks::all) {
      unanswered_[write.partition].push_back(writes_.size());
    } else {
      write.answered = write.appended;
    }
    writes_.push_back(write);
  }

  const model::ClusterConfig& config_;
  Time first_, last_;
  std::vector<const Fault*> faults_;
  std::vector<WatchedWrite> writes_;
  // Indexes into `writes_`.
  std::map<std::pair<model::PartitionId, model::NodeId>, std::vector<std::size_t>> uncopied_;
  std::map<model::PartitionId, std::vector<std::size_t>> unanswered_;
};

class WriteWatcher final : public Observer {
 public:
  WriteWatcher(const Plan& plan, Window window)
      : plan_(plan), window_(plan, window), partitions_(plan.config.partitions.size()), world_(plan, this) {}

  WatchedRun watch(Time end) {
    bool goes_on = true;
    while (goes_on && (end >= plan_.until || !window_.is_full())) goes_on = world_.step_until(end);
    run_.writes = window_.take();
    run_.events = world_.events() + partitions_.size();
    return std::move(run_);
  }

  bool wants_events() const override { return true; }
  bool wants_impairments() const override { return true; }  // the clients' reports come only with these
  void on_event(const EventView& event) override { sender_ = event.peer; }

  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    window_.on_fact(world_, at, node, sender_, fact);
    if (const auto* appended = std::get_if<model::RecordsAppended>(&fact)) {
      on_append(at, node, *appended);
    } else if (const auto* read = std::get_if<model::RecordsConsumed>(&fact)) {
      on_read(at, node, read->partition);
    } else if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) {
      on_leader(at, node, *leads);
    } else if (const auto* answered = std::get_if<model::AcksAllAnswered>(&fact)) {
      Partition& partition = partitions_[model::index(answered->partition)];
      if (node == partition.leader) partition.answered_end = answered->base_offset + answered->count;
    } else if (const auto* follows = std::get_if<model::BecameFollower>(&fact)) {
      on_step_down(at, node, follows->partition);
    } else if (const auto* deleted = std::get_if<model::ReplicaDeleted>(&fact)) {
      on_step_down(at, node, deleted->partition);
    } else if (const auto* isr = std::get_if<model::IsrCommitted>(&fact)) {
      const model::TopicId topic = plan_.config.partitions[model::index(isr->partition)].topic;
      if (std::ssize(isr->isr) >= plan_.config.topics[model::index(topic)].min_insync_replicas) return;
      add_change({Change::Kind::small_isr, at, isr->partition});
      add_near_misses(at, isr->partition);
    }
  }

  void on_fault(const AppliedFault& fault) override {
    const Fault& row = plan_.faults[fault.row];
    if (row.is_old_topic) return;
    has_fault_ = true;
    if (fault.undo || traits_of(row.kind).is_act) return;
    const auto is_hit = [&](model::NodeId node) {
      return std::ranges::contains(fault.who, node) || std::ranges::contains(fault.from, node) ||
             std::ranges::contains(fault.to, node);
    };
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
      const auto is_writer_hit = [&](const auto& append) { return is_hit(append.first); };
      if (is_hit(partitions_[i].leader) || model::has_any(partitions_[i].appends, is_writer_hit))
        add_near_misses(fault.at, model::partition_id(i));
    }
    for (const auto& [consumer, read] : reads_) {
      if (!is_hit(consumer)) continue;
      run_.near_misses.push_back({consumer, read.second, fault.at, fault.at - read.first});
      if (traits_of(row.kind).ends_process) dead_readers_[consumer] = fault.at;
    }
  }

  void on_reports(Time at, model::NodeId client, const model::ClientReports& reports) override {
    if (!plan_.config.is_producer(client)) return;
    for (const model::ClientReport& report : reports.all) {
      // A new process has no connection, and its first ones are only for the bootstrap.
      if (std::holds_alternative<model::WritesBegin>(report)) {
        for (Partition& partition : partitions_) partition.appends.erase(client);
      }
      const auto* link = std::get_if<model::LinkChanged>(&report);
      if (link == nullptr) continue;
      if (link->state == model::LinkState::open) {
        links_.emplace(client, link->broker);
      } else if (links_.erase({client, link->broker}) > 0) {
        on_disconnect(at, client, link->broker);
      }
    }
  }

 private:
  struct Partition {
    model::NodeId leader = model::kNoNode;  // the last broker that has taken the role
    bool is_led = false;                    // that broker has not stepped down
    std::map<model::NodeId, Time> appends;  // the last of each producer, on that broker
    Time last_append;
    model::Duration copy_time;                        // of the last append
    model::Offset awaited_end = 0, answered_end = 0;  // of its writes with acks=all
  };

  void add_change(const Change& change) {
    if (has_fault_) run_.changes.push_back(change);
  }

  void add_near_misses(Time at, model::PartitionId id) {
    const Partition& partition = partitions_[model::index(id)];
    if (!has_fault_ || !partition.is_led) return;
    for (const auto& [producer, appended] : partition.appends)
      run_.near_misses.push_back({producer, id, at, at - appended, partition.copy_time});
  }

  void on_append(Time at, model::NodeId broker, const model::RecordsAppended& append) {
    Partition& partition = partitions_[model::index(append.partition)];
    if (!append.as_leader) {
      partition.copy_time = at - partition.last_append;
    } else if (broker == partition.leader && sender_ != model::kNoNode && plan_.config.is_producer(sender_)) {
      partition.appends[sender_] = partition.last_append = at;
      if (plan_.config.producer(sender_).acks == model::Acks::all)
        partition.awaited_end = append.base_offset + append.count;
    }
  }

  void on_read(Time at, model::NodeId consumer, model::PartitionId partition) {
    reads_[consumer] = {at, partition};
    std::erase_if(dead_readers_, [&](const auto& dead) {
      if (plan_.config.consumer(dead.first).group != plan_.config.consumer(consumer).group) return false;
      add_change({Change::Kind::lost_reader, dead.second, partition, dead.first});
      return true;
    });
  }

  void on_leader(Time at, model::NodeId broker, const model::BecameLeader& leads) {
    const model::PartitionId id = leads.partition;
    Partition& partition = partitions_[model::index(id)];
    if (partition.leader != broker && partition.leader != model::kNoNode) {
      const bool has_copy =
          partition.answered_end < partition.awaited_end && partition.awaited_end <= leads.log_end_offset;
      add_change({Change::Kind::new_leader, at, id, model::kNoNode, has_copy});
      partition.awaited_end = partition.answered_end = 0;
      if (world_.is_running(partition.leader) && !world_.is_paused(partition.leader)) add_near_misses(at, id);
      partition.appends.clear();
    }
    partition.leader = broker;
    partition.is_led = true;
  }

  void on_step_down(Time at, model::NodeId broker, model::PartitionId id) {
    Partition& partition = partitions_[model::index(id)];
    if (partition.leader != broker || !partition.is_led) return;
    add_change({Change::Kind::step_down, at, id});
    add_near_misses(at, id);
    partition.is_led = false;
  }

  void on_disconnect(Time at, model::NodeId producer, model::NodeId broker) {
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
      const Partition& partition = partitions_[i];
      if (partition.leader != broker || !partition.is_led || !partition.appends.contains(producer)) continue;
      add_change({Change::Kind::disconnect, at, model::partition_id(i), producer});
      // A broker that shuts down closes its connections before the producer notices.
      if (world_.is_running(broker)) add_near_misses(at - plan_.links.latency_max, model::partition_id(i));
    }
  }

  const Plan& plan_;
  WindowWrites window_;
  WatchedRun run_;
  model::NodeId sender_ = model::kNoNode;
  bool has_fault_ = false;
  std::vector<Partition> partitions_;
  std::set<std::pair<model::NodeId, model::NodeId>> links_;             // that are open, by producer and broker
  std::map<model::NodeId, std::pair<Time, model::PartitionId>> reads_;  // the last of each consumer
  std::map<model::NodeId, Time> dead_readers_;                          // whose group has read nothing since
  World world_;
};

}  // namespace

WatchedRun watch_writes(const Plan& plan, Window window, Time end) { return WriteWatcher(plan, window).watch(end); }

}  // namespace sim
