#include "sim/replay/replay.h"

#include <algorithm>
#include <set>
#include <type_traits>
#include <utility>
#include <variant>

#include "model/base/ensure.h"
#include "model/errors.h"
#include "model/node.h"
#include "sim/kernel/world.h"
#include "sim/replay/committed_story.h"
#include "sim/replay/readers.h"
#include "sim/replay/scripted_faults.h"

namespace sim {
namespace {

constexpr Millis kSilent = 1'000, kSilentToTheEnd = 2'000;

// Kafka's exceptions that are not the error's name in camel case (protocol/Errors).
struct ExceptionName {
  model::ErrorCode error;
  const char* name;
};
constexpr ExceptionName kExceptions[] = {
    {model::ErrorCode::request_timed_out, "TimeoutException"},
    {model::ErrorCode::network_exception, "NetworkException"},
    {model::ErrorCode::out_of_order_sequence_number, "OutOfOrderSequenceException"},
    {model::ErrorCode::duplicate_sequence_number, "DuplicateSequenceException"},
    {model::ErrorCode::kafka_storage_error, "KafkaStorageException"},
    {model::ErrorCode::unknown_server_error, "UnknownServerException"},
};

std::string exception_name(model::ErrorCode error) {
  for (const ExceptionName& row : kExceptions) {
    if (row.error == error) return row.name;
  }
  std::string name;
  bool is_upper = true;
  for (const char c : model::name_of(error)) {
    if (c == '_') {
      is_upper = true;
      continue;
    }
    name += is_upper && c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    is_upper = false;
  }
  return name + "Exception";
}

void count_misplaced(const model::Log& log, model::NodeId producer, model::NodeId replica, ClientPartition& partition) {
  std::vector<bool> is_seen;  // by index, up to the highest so far
  std::int64_t duplicated = 0, reordered = 0;
  for (const model::Batch& batch : log.batches) {
    if (batch.producer != producer) continue;
    const auto first = static_cast<std::size_t>(first_index(batch)),
               end = first + static_cast<std::size_t>(batch.count);
    for (std::size_t value = first; value < std::min(end, is_seen.size()); ++value) {
      ++(is_seen[value] ? duplicated : reordered);
      is_seen[value] = true;
    }
    if (first > is_seen.size()) is_seen.resize(first, false);
    if (end > is_seen.size()) is_seen.resize(end, true);
  }
  partition.duplicated.push_back({replica, duplicated});
  partition.reordered.push_back({replica, reordered});
}

// Keeps only those facts of a run that a recording has.
class ReplayObserver final : public Observer {
 public:
  ReplayObserver(const RecordingSetup& setup, bool keep_facts)
      : setup_(setup), keep_facts_(keep_facts), readers_(setup) {
    simulated_.observed.clients.resize(setup.producers.size());
    acks_.resize(setup.producers.size());
    hosted_.assign(setup.config.brokers.size() * setup.config.partitions.size(), false);
  }

  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    if (is_internal(fact) || is_load(node)) return;
    readers_.note(millis_of(at), node, fact);
    std::visit([&](const auto& told) { note(at, node, told, fact); }, fact);
  }

  void on_fault(const AppliedFault& fault) override { applied_.insert(fault.row); }

  std::optional<std::string> first_untriggered(const std::vector<Fault>& faults) const {
    for (std::size_t row = 0; row < faults.size(); ++row) {
      if (has_trigger(faults[row]) && !applied_.contains(row)) return faults[row].text;
    }
    return std::nullopt;
  }

  bool wants_impairments() const override { return true; }
  void on_impairments(std::span<const ImpairmentChange> changes) override {
    using enum ServerEvent::Kind;
    for (const ImpairmentChange& change : changes) {
      const bool is_down = change.what.kind == Impairment::Kind::down;
      if (!is_down && change.what.kind != Impairment::Kind::paused) continue;
      const ServerEvent::Kind kind = change.begins ? (is_down ? ends : pauses) : (is_down ? starts : resumes);
      simulated_.observed.server_events.push_back({millis_of(change.at), change.what.node, kind});
    }
  }

  // What the run has shown, with the disks as they are now. `run` has the topics that no recording shows as well.
  Simulated finish(const std::vector<model::Node>& nodes, const model::ClusterConfig& run) {
    if (setup_.config.is_kraft()) add_committed(nodes, run);
    add_logs(nodes);
    for (std::size_t i = 0; i < acks_.size(); ++i) finish_client(i, nodes);
    simulated_.observed.readers = readers_.take(nodes, simulated_.observed);
    return std::move(simulated_);
  }

 private:
  struct Acknowledged {
    Millis t = 0;
    model::PartitionId partition{};
    std::int32_t first_index = 0;
    std::int32_t count = 0;
  };

  bool is_load(model::NodeId node) const {
    return setup_.config.is_producer(node) && producer_index(node) >= setup_.producers.size();
  }

  // About a topic that no recording shows: Kafka's own.
  bool is_internal(const model::Fact& fact) const {
    const model::PartitionId* partition = model::partition_of(fact);
    if (partition != nullptr) return model::index(*partition) >= setup_.config.partitions.size();
    const auto is_beyond = [&](model::TopicId topic) { return model::index(topic) >= setup_.config.topics.size(); };
    return std::visit(
        [&](const auto& told) {
          if constexpr (requires { is_beyond(told.topic); }) return is_beyond(told.topic);
          return false;
        },
        fact);
  }

  template <typename T>
  void note(Time at, model::NodeId node, const T& told, const model::Fact& fact) {
    if constexpr (std::is_same_v<T, model::RecordsAcknowledged>) {
      acknowledged(millis_of(at), node, told);
    } else if constexpr (std::is_same_v<T, model::RecordsFailed>) {
      failed(millis_of(at), node, told);
    } else if constexpr (!std::is_same_v<T, model::HighWatermarkMoved> && !std::is_same_v<T, model::RecordsAppended>) {
      // What a quorum commits is told by its leader, when it is; a recording has it from the log.
      if (setup_.config.is_kraft() && is_committed<T>()) return commits_.push_back({{at, model::kNoNode, fact}});
      tell_story(millis_of(at), node, told);
      if (!keep_facts_ || setup_.config.is_consumer(node)) return;
      auto& rows = node == model::kZooKeeper ? simulated_.metadata_facts : simulated_.node_facts;
      rows.push_back({at, node, fact});
    }
  }

  template <typename T>
  static constexpr bool is_committed() {
    return requires(const T& told) { told.zxid; }
    || std::is_same_v<T, model::LeaderChange> || std::is_same_v<T, model::BrokerChanged> ||
        std::is_same_v<T, model::ElrChanged> || std::is_same_v<T, model::VotersChanged>;
  }

  void add_committed(const std::vector<model::Node>& nodes, const model::ClusterConfig& run) {
    std::vector<CommittedFact> facts = read_committed(nodes, run);
    // If a snapshot has replaced the beginning of the log, or no member runs, the times of the commits have to do.
    if (!commits_.empty() && (facts.empty() || facts.front().told.at > commits_.front().told.at)) facts = commits_;
    std::erase_if(facts, [&](const CommittedFact& fact) { return is_internal(fact.told.fact); });
    simulated_.observed.story = story_of(facts);
    if (!keep_facts_) return;
    for (CommittedFact& fact : facts) {
      simulated_.metadata_facts.push_back(std::move(fact.told));
      simulated_.raft_epochs.push_back(fact.raft_epoch);
    }
  }

  template <typename T>
  void tell_story(Millis t, model::NodeId node, const T& told) {
    Observed& observed = simulated_.observed;
    if constexpr (std::is_same_v<T, model::PartitionStateChanged>) {
      observed.story.push_back({t, StoryFact::Kind::partition_state, told.partition, told.state.leader,
                                told.state.leader_epoch, told.state.isr});
    } else if constexpr (std::is_same_v<T, model::BrokerRegistered>) {
      observed.story.push_back({t, StoryFact::Kind::broker_registered, {}, told.broker, 0, {}});
    } else if constexpr (std::is_same_v<T, model::BrokerUnregistered>) {
      observed.story.push_back({t, StoryFact::Kind::broker_unregistered, {}, told.broker, 0, {}});
    } else if constexpr (std::is_same_v<T, model::ControllerEpochChanged>) {
      // The recordings hold writes of the znode; its creation with 0 is none.
      if (told.epoch > 0) {
        observed.story.push_back({t, StoryFact::Kind::controller_epoch, {}, told.broker, told.epoch, {}});
      }
    } else if constexpr (std::is_same_v<T, model::ControllerVacated>) {
      observed.server_events.push_back({t, model::kNoNode, ServerEvent::Kind::leaves_office});
    } else if constexpr (std::is_same_v<T, model::QuorumRoleChanged>) {
      const bool leads = told.role == model::QuorumRole::leader;
      observed.server_events.push_back(
          {t, node, leads ? ServerEvent::Kind::takes_office : ServerEvent::Kind::leaves_office});
    } else if constexpr (std::is_same_v<T, model::IsrShrinkProposed>) {
      observed.shrinks.push_back({t, told.partition, told.to});
    } else if constexpr (std::is_same_v<T, model::StartFailed>) {
      observed.failed_starts.push_back(node);
    } else if constexpr (std::is_same_v<T, model::BecameLeader> || std::is_same_v<T, model::BecameFollower>) {
      hosted_[slot_of(node, told.partition)] = true;
    } else if constexpr (std::is_same_v<T, model::ReplicaDeleted>) {
      hosted_[slot_of(node, told.partition)] = false;
    }
  }

  std::size_t slot_of(model::NodeId broker, model::PartitionId partition) const {
    const auto row = static_cast<std::size_t>(broker) - 1;
    return row * setup_.config.partitions.size() + model::index(partition);
  }
  std::size_t producer_index(model::NodeId node) const {
    return static_cast<std::size_t>(node) - 1 - setup_.config.brokers.size();
  }

  void acknowledged(Millis t, model::NodeId node, const model::RecordsAcknowledged& told) {
    const std::size_t producer = producer_index(node);
    acks_[producer].push_back({t, told.partition, first_index(told), told.count});
    std::optional<Millis>& slowest = simulated_.observed.clients[producer].slowest;
    slowest = std::max(slowest.value_or(0), t - due_time(setup_, producer, told.first_value));
    std::vector<ClientPartition>& partitions = simulated_.observed.clients[producer].partitions;
    const std::int32_t number = setup_.config.partitions[model::index(told.partition)].number;
    auto found = std::find_if(partitions.begin(), partitions.end(),
                              [&](const ClientPartition& p) { return p.number == number; });
    if (found == partitions.end()) {
      partitions.push_back({number, 0, t, t, {}, {}});
      found = partitions.end() - 1;
    }
    if (t - found->last_ack > kSilent) found->silent.push_back({found->last_ack, t});
    found->last_ack = t;
    found->acked += told.count;
  }

  void failed(Millis t, model::NodeId node, const model::RecordsFailed& told) {
    std::vector<ClientError>& errors = simulated_.observed.clients[producer_index(node)].errors;
    const std::string name = exception_name(told.error);
    auto found =
        std::find_if(errors.begin(), errors.end(), [&](const ClientError& error) { return error.name == name; });
    if (found == errors.end()) {
      errors.push_back({name, 0, t, t});
      found = errors.end() - 1;
    }
    found->count += told.count;
    found->last = t;
  }

  // A replica's directory exists from the first time that its broker is told to host it.
  void add_logs(const std::vector<model::Node>& nodes) {
    const model::ClusterConfig& config = setup_.config;
    for (std::size_t p = 0; p < config.partitions.size(); ++p) {
      const auto id = model::partition_id(p);
      for (std::size_t b = 1; b <= config.brokers.size(); ++b) {
        const auto replica = model::node_id(b);
        const auto& broker = std::get<model::Broker>(nodes[b]);
        const model::Log& log = broker.log(id);
        if (!hosted_[slot_of(replica, id)] && log.batches.empty()) continue;
        ReplicaLog row{id, replica, log.end(), 0, {}};
        for (const model::Batch& batch : log.batches) {
          row.records += batch.count;
          if (row.epochs.empty() || row.epochs.back().epoch != batch.epoch) {
            row.epochs.push_back({batch.epoch, batch.base_offset});
          }
        }
        simulated_.observed.logs.push_back(std::move(row));
      }
    }
  }

  void finish_client(std::size_t producer, const std::vector<model::Node>& nodes) {
    ClientResult& client = simulated_.observed.clients[producer];
    const model::ProducerConfig& config = setup_.config.producers[producer];
    if (client.partitions.size() == 1) {
      ClientPartition& only = client.partitions.front();
      std::int64_t answered = only.acked;
      for (const ClientError& error : client.errors) answered += error.count;
      if (setup_.end - only.last_ack > kSilentToTheEnd && answered < config.count) {
        only.silent.push_back({only.last_ack, setup_.end});
      }
    }
    for (ClientPartition& partition : client.partitions) {
      const model::PartitionId id = setup_.config.partition_of(config.topic, partition.number);
      for (const ReplicaLog& row : simulated_.observed.logs) {
        if (row.partition != id) continue;
        const auto& broker = std::get<model::Broker>(nodes[static_cast<std::size_t>(row.replica)]);
        partition.missing.push_back({row.replica, missing_in(broker.log(id), producer, id)});
        count_misplaced(broker.log(id), setup_.config.producer_id(producer), row.replica, partition);
      }
    }
  }

  std::int64_t missing_in(const model::Log& log, std::size_t producer, model::PartitionId partition) const {
    const auto node = model::node_id(1 + setup_.config.brokers.size() + producer);
    std::vector<bool> present(static_cast<std::size_t>(std::max(setup_.config.producers[producer].count, 0)), false);
    for (const model::Batch& batch : log.batches) {
      if (batch.producer != node) continue;
      for (std::int32_t i = 0; i < batch.count; ++i) {
        const auto value = static_cast<std::size_t>(first_index(batch) + i);
        if (value >= present.size()) present.resize(value + 1, false);
        present[value] = true;
      }
    }
    std::int64_t missing = 0;
    for (const Acknowledged& ack : acks_[producer]) {
      if (ack.partition != partition || (setup_.settling == 0 && ack.t > setup_.end - kUncheckedTail)) continue;
      for (std::int32_t i = 0; i < ack.count; ++i) {
        const auto value = static_cast<std::size_t>(ack.first_index + i);
        if (value >= present.size() || !present[value]) ++missing;
      }
    }
    return missing;
  }

  const RecordingSetup& setup_;
  bool keep_facts_;
  Simulated simulated_;
  std::vector<std::vector<Acknowledged>> acks_;  // by producer
  ReaderLog readers_;
  std::vector<CommittedFact> commits_;  // KRaft mode: as they were told during the run
  std::vector<bool> hosted_;            // by broker and partition
  std::set<std::size_t> applied_;       // rows of Plan::faults
};

}  // namespace

std::string recorded_time_text(Millis t) {
  const Millis magnitude = t < 0 ? -t : t;
  std::string digits = std::to_string(1000 + magnitude % 1000).substr(1);
  while (digits.size() > 1 && digits.back() == '0') digits.pop_back();
  return (t < 0 ? "-" : "") + std::to_string(magnitude / 1000) + "." + digits;
}

const std::string* field_of(const FactFields& fields, std::string_view name) {
  const auto field = std::find_if(fields.begin(), fields.end(), [&](const auto& held) { return held.first == name; });
  return field == fields.end() ? nullptr : &field->second;
}

Subject subject_of(const StoryFact& fact) {
  switch (fact.kind) {
    case StoryFact::Kind::partition_state:
      return {Subject::Form::partition, static_cast<std::int32_t>(fact.partition)};
    case StoryFact::Kind::broker_registered:
    case StoryFact::Kind::broker_unregistered:
    case StoryFact::Kind::broker_changed:
      return {Subject::Form::broker, model::number(fact.node)};
    case StoryFact::Kind::controller_epoch:
    case StoryFact::Kind::leader_change:
      break;
  }
  return {Subject::Form::controller, 0};
}

Simulated replay(const RecordingSetup& setup, const Plan& plan, std::uint64_t seed, bool keep_facts) {
  Plan drawn = plan;
  drawn.seed = seed;
  draw_coordinators(setup, drawn);
  for (drawn.boot_draw = 0;; ++drawn.boot_draw) {
    ReplayObserver observer(setup, keep_facts);
    World world(drawn, &observer);
    world.run_until(Time{0});
    const bool is_as_recorded = !setup.controller_at_0 || world.controller() == *setup.controller_at_0;
    if (!is_as_recorded && drawn.boot_draw + 1 < kBootDraws) continue;
    world.run();
    Simulated simulated = observer.finish(world.nodes(), drawn.config);
    simulated.seed = seed;
    simulated.untriggered = observer.first_untriggered(drawn.faults);
    simulated.events = world.events();
    simulated.boot_draw = drawn.boot_draw;
    simulated.boot_as_recorded = is_as_recorded;
    return simulated;
  }
}

}  // namespace sim
