#include "reports/why/standstill.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include "model/invariants/invariant.h"
#include "model/node.h"
#include "reports/story/fault_words.h"
#include "reports/text/words.h"
#include "reports/why/election_obstacle.h"
#include "sim/kernel/world.h"

namespace reports {
namespace {

constexpr model::Duration kWatched = model::seconds(60);  // longer than the default time-outs of requests
constexpr std::size_t kSuspectsMax = 3;

// The answer's own error, or else the first error of one of its partitions.
model::ErrorCode error_in(const model::Body& body) {
  const auto find = [](const auto& answer) {
    model::ErrorCode error = model::ErrorCode::none;
    if constexpr (requires { answer.error; }) error = answer.error;
    if constexpr (requires { answer.partitions.front().error; }) {
      for (const auto& partition : answer.partitions) {
        if (error == model::ErrorCode::none) error = partition.error;
      }
    }
    return error;
  };
  return std::visit(find, body);
}

// Counts the requests and the broken connections of all nodes from a given time on.
class RequestCounter final : public sim::Observer {
 public:
  struct Requests {
    std::int64_t arrived = 0, answered = 0, refused = 0;
    std::int64_t denied = 0;     // votes
    std::int64_t abandoned = 0;  // the connection closed before the answer
    model::ErrorCode last_error = model::ErrorCode::none;
  };
  using Way = std::tuple<model::NodeId, model::NodeId, std::string_view>;  // client, server, name of the request

  explicit RequestCounter(sim::Time from) : from_(from) {}
  bool wants_events() const override { return true; }
  void on_event(const sim::EventView& event) override {
    if (event.at < from_) return;
    const model::ConnectionId& via = event.via;
    if (event.kind == sim::EventKind::disconnected && event.node == via.client) ++broken_[{via.client, via.server}];
    if (event.kind == sim::EventKind::disconnected) {
      for (const auto& [name, count] : std::exchange(unanswered_[via], {}))
        requests_[{via.client, via.server, name}].abandoned += std::max<std::int64_t>(count, 0);
    }
    if (event.kind != sim::EventKind::message) return;
    if (!model::is_answer(*event.body)) {
      last_request_[via] = model::name_of(*event.body);
      ++requests_[{via.client, via.server, model::name_of(*event.body)}].arrived;
      const auto* write = std::get_if<model::ProduceRequest>(event.body);
      if (write == nullptr || write->acks != model::Acks::none) ++unanswered_[via][model::name_of(*event.body)];
    } else if (const auto asked = last_request_.find(via); asked != last_request_.end()) {
      // Several requests can be in flight. Most answers are named after their request.
      const std::string_view name = model::name_of(*event.body);
      const Way named{via.client, via.server, name.substr(0, name.rfind(" answer"))};
      const Way way = requests_.contains(named) ? named : Way{via.client, via.server, asked->second};
      Requests& requests = requests_[way];
      ++requests.answered;
      --unanswered_[via][std::get<std::string_view>(way)];
      const auto* vote = std::get_if<model::VoteResponse>(event.body);
      if (vote != nullptr && !vote->granted) ++requests.denied;
      const model::ErrorCode error = error_in(*event.body);
      if (error == model::ErrorCode::none) return;
      ++requests.refused;
      requests.last_error = error;
    }
  }

  const std::map<Way, Requests>& requests() const { return requests_; }
  const std::map<std::pair<model::NodeId, model::NodeId>, std::int64_t>& broken() const { return broken_; }

 private:
  sim::Time from_;
  std::map<model::ConnectionId, std::string_view> last_request_;
  std::map<model::ConnectionId, std::map<std::string_view, std::int64_t>> unanswered_;
  std::map<Way, Requests> requests_;
  std::map<std::pair<model::NodeId, model::NodeId>, std::int64_t> broken_;
};

std::string repetitions(const sim::Plan& plan, const RequestCounter& counter, model::NodeId node,
                        model::Duration watched) {
  std::vector<std::string> failing, working;
  const bool expects_answers = plan.config.is_producer(node) && plan.config.producer(node).acks != model::Acks::none;
  for (const auto& [way, requests] : counter.requests()) {
    const auto& [client, server, name] = way;
    if (client != node || requests.arrived < 2) continue;
    const std::string what = fmt::format("{} to {}", name, plan.config.name_of(server));
    if (requests.refused > 1) {
      failing.push_back(fmt::format("{} ({}, {} refused with {})", what, counted(requests.arrived, "time"),
                                    grouped(static_cast<std::uint64_t>(requests.refused)),
                                    model::name_of(requests.last_error)));
    } else if (requests.denied > 1) {
      failing.push_back(
          fmt::format("{} ({}, {} not granted)", what, counted(requests.arrived, "time"), requests.denied));
    } else if (requests.answered == 0 && (name != "Produce" || expects_answers)) {
      failing.push_back(fmt::format("{} ({}, never answered)", what, counted(requests.arrived, "time")));
    } else if (requests.abandoned > 1) {
      failing.push_back(
          fmt::format("{} ({}, {} without an answer)", what, counted(requests.arrived, "time"), requests.abandoned));
    } else {
      working.push_back(what);
    }
  }
  for (const auto& [ends, times] : counter.broken()) {
    if (ends.first != node || times < 2) continue;
    failing.push_back(
        fmt::format("connecting to {} ({} in vain)", plan.config.name_of(ends.second), counted(times, "time")));
  }
  const std::string start = fmt::format("In the last {}, {}", short_seconds(watched), plan.config.name_of(node));
  if (!failing.empty()) return fmt::format("{} repeats {}.", start, listed(failing));
  if (working.empty()) return start + " repeats no request.";
  return fmt::format("{} repeats only requests that succeed: {}.", start, listed(working));
}

// --- what a node waits for: each function returns the end of a sentence, or nothing ---------------

std::string wait_of_leader(const sim::Plan& plan, const model::Partition& leader, model::Offset log_end) {
  if (leader.pending != model::PendingIsr::none) {
    return "waits for the answer to its proposal of the ISR " +
           names_of({leader.proposed.begin(), leader.proposed.end()}, plan.config);
  }
  for (const model::Remote& remote : leader.remotes) {
    if (!model::in_maximal_isr(leader, remote.replica) || remote.log_end >= log_end) continue;
    return fmt::format("waits for {} to fetch up to offset {}", plan.config.name_of(remote.replica), log_end);
  }
  return "";
}

std::string wait_of_replica(const sim::Plan& plan, const sim::World& world, const model::Broker& broker,
                            model::PartitionId p) {
  const model::PartitionState* stored = world.partition_state(p);
  if (stored == nullptr || stored->leader == model::kNoNode || !world.assignment(p).contains(broker.id)) return "";
  const model::Partition& replica = broker.memory.partitions[model::index(p)];
  const std::string leader = plan.config.name_of(stored->leader);
  if (replica.leader_epoch < stored->leader_epoch) {
    return fmt::format("waits to be told that {} leads in leader epoch {}", leader, stored->leader_epoch);
  }
  if (replica.role == model::Role::leader) return wait_of_leader(plan, replica, broker.log(p).end());
  if (replica.fetch_state == model::FetchState::none || replica.fetch_state == model::FetchState::failed) {
    return "does not fetch from " + leader + ", and waits for the next leader epoch";
  }
  const auto& leading = std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(stored->leader)]);
  const model::Offset behind = leading.log(p).end() - broker.log(p).end();
  if (behind > 0) return fmt::format("waits for {} from {}", counted(behind, "record"), leader);
  return stored->isr.contains(broker.id) ? ""
                                         : "has all records, and waits for " + leader + " to propose it for the ISR";
}

std::string wait_of_member(const sim::Plan& plan, const sim::World& world, const model::RaftMemory& raft) {
  const model::NodeId known = model::leader_of(raft), actual = world.controller();
  if (known == model::kNoNode) return fmt::format("knows no leader of the quorum in epoch {}", raft.epoch);
  if (known == actual) return "";
  return fmt::format("waits for metadata from {}, which no longer leads the quorum", plan.config.name_of(known));
}

std::string wait_of_consumer(const sim::Plan& plan, const model::Consumer& consumer, model::PartitionId p) {
  const model::ConsumerConfig& config = plan.config.consumer(consumer.id);
  if (plan.config.partitions[model::index(p)].topic != config.topic)
    return model::is_held_by_group(config, consumer.memory) ? "waits for its group coordinator" : "";
  const auto number = static_cast<std::size_t>(plan.config.partitions[model::index(p)].number);
  if (number >= consumer.memory.partitions.size()) return "waits for its first metadata";
  const model::ConsumerPartition& partition = consumer.memory.partitions[number];
  if (partition.leader == model::kNoNode) return "waits for metadata that names a leader";
  const std::string leader =
      fmt::format("{} leads in leader epoch {}", plan.config.name_of(partition.leader), partition.leader_epoch);
  if (partition.state != model::PositionState::fetching)
    return "waits for a valid position, and believes that " + leader;
  return fmt::format("waits for offset {}, and believes that {}", partition.position, leader);
}

std::string wait_of(const sim::Plan& plan, const sim::World& world, model::NodeId id,
                    std::optional<model::PartitionId> partition) {
  const model::Node& node = world.nodes()[static_cast<std::size_t>(id)];
  const auto* consumer = std::get_if<model::Consumer>(&node);
  if (consumer != nullptr && partition) return wait_of_consumer(plan, *consumer, *partition);
  std::string wait;
  if (const model::RaftMemory* raft = model::member_of(node).memory) wait = wait_of_member(plan, world, *raft);
  const auto* broker = std::get_if<model::Broker>(&node);
  if (!wait.empty() || broker == nullptr) return wait;
  if (!sim::is_registered(world.view(), id)) {
    return plan.config.is_kraft() ? "waits to be unfenced" : "waits to register in ZooKeeper";
  }
  return partition ? wait_of_replica(plan, world, *broker, *partition) : "";
}

// The node that the breach names, and the partition's leader and lagging replicas. Without these, the controller.
std::vector<model::NodeId> suspects_of(const sim::World& world, const model::Breach& breach) {
  std::vector<model::NodeId> suspects;
  const auto add = [&](model::NodeId node) {
    const bool is_new = std::find(suspects.begin(), suspects.end(), node) == suspects.end();
    if (node != model::kNoNode && is_new && world.is_running(node) && suspects.size() < kSuspectsMax) {
      suspects.push_back(node);
    }
  };
  add(breach.broker);
  if (const model::PartitionState* state = breach.has_partition ? world.partition_state(breach.partition) : nullptr) {
    add(state->leader);
    for (const model::NodeId replica : model::without(world.assignment(breach.partition), state->isr)) add(replica);
  }
  if (suspects.empty()) add(world.controller());
  for (const model::NodeId voter : world.view().config.voters) {
    if (world.controller() == model::kNoNode) add(voter);
  }
  return suspects;
}

std::vector<std::string> sentences_of_breach(const sim::Plan& plan, const sim::CausalRun& run,
                                             const sim::InvariantResult& result) {
  const model::Breach& breach = result.breach;
  // A fault at the time of the verdict came after it.
  const sim::Time end = result.at < plan.until ? result.at - model::microseconds(1) : result.at;
  sim::Time from = std::max(result.at - kWatched, sim::Time{0});
  for (const sim::RecordedFault& fault : run.outcome.faults) {
    if (fault.applied.at < end) from = std::max(from, fault.applied.at);
  }
  const model::Duration watched = result.at - from;
  RequestCounter counter(from);
  sim::World world(plan, &counter);
  world.run_past_end(end);
  const auto partition = breach.has_partition ? std::optional(breach.partition) : std::nullopt;
  std::vector<std::string> sentences;
  if (partition) sentences.push_back(election_obstacle(plan, world, run, *partition));
  for (const model::NodeId node : suspects_of(world, breach)) {
    const std::string wait = wait_of(plan, world, node, partition);
    const std::string first = wait.empty() ? "" : fmt::format("{} {}. ", plan.config.name_of(node), wait);
    sentences.push_back(first + repetitions(plan, counter, node, watched));
  }
  return sentences;
}

// Says why the preferred replica does not lead, although it is in the ISR
// (KafkaController.checkAndTriggerAutoLeaderRebalance).
std::string preferred_leader_sentence(const model::ClusterConfig& config, const sim::World& world,
                                      model::PartitionId p) {
  const model::PartitionState* state = world.partition_state(p);
  const model::NodeId preferred = world.assignment(p).front(), controller = world.controller();
  if (state == nullptr || state->leader == preferred || state->leader == model::kNoNode ||
      !state->isr.contains(preferred) || config.is_kraft() || controller == model::kNoNode)
    return "";
  std::int64_t all = 0, away = 0;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    const model::PartitionState* other = world.partition_state(model::partition_id(i));
    if (other == nullptr || world.assignment(model::partition_id(i)).front() != preferred) continue;
    ++all;
    if (other->leader != preferred) ++away;
  }
  const std::int64_t percentage = config.broker(controller).leader_imbalance_per_broker_percentage;
  if (away * 100 > percentage * all) return "";
  return fmt::format(
      "The preferred replica {} is in the ISR, but lacks only {} of its {} leaderships. That is within "
      "leader.imbalance.per.broker.percentage={}, so the controller moves none back.",
      config.name_of(preferred), away, all, percentage);
}

// Says why the followers that a fault impairs are still in the ISR.
std::vector<std::string> sentences_of_isr(const sim::Plan& plan, const sim::CausalRun& run, const sim::World& world,
                                          model::PartitionId p) {
  const model::PartitionState* state = world.partition_state(p);
  if (state == nullptr || state->leader == model::kNoNode || !world.is_running(state->leader)) return {};
  const auto& leader = std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(state->leader)]);
  if (leader.memory.partitions.empty() || leader.memory.partitions[model::index(p)].role != model::Role::leader)
    return {};
  const std::vector<sim::ImpairmentSpan> spans = sim::spans_of(run.outcome.impairments);
  const model::Duration limit = plan.config.broker(leader.id).replica_lag_time_max;
  std::vector<std::string> sentences;
  for (model::Remote remote : leader.memory.partitions[model::index(p)].remotes) {
    const auto impaired = std::ranges::find_if(spans, [&](const sim::ImpairmentSpan& span) {
      return span.from <= world.now() && world.now() < span.until && span.what.fault != 0 &&
             span.what.touches(remote.replica) && span.what.separates(remote.replica, leader.id);
    });
    if (impaired == spans.end() || !state->isr.contains(remote.replica)) continue;
    if (remote.rest) model::note_resting_fetches(leader, remote);
    const model::Duration ago{world.clock_of(leader.id).shows_us(world.now().us) - remote.last_caught_up.us};
    sentences.push_back(fmt::format(
        "{0} is in the ISR despite {1}. It last caught up with the leader {2} ago, and the leader removes it only if "
        "it "
        "lacks records for longer than replica.lag.time.max.ms={3}. Every write with acks=all waits for {0}.",
        plan.config.name_of(remote.replica), cause_text(plan, run.fault(impaired->what.fault).applied),
        short_seconds(ago), limit.us / 1'000));
  }
  return sentences;
}

}  // namespace

std::vector<std::string> standstill_sentences(const sim::Plan& plan, const sim::CausalRun& run,
                                              const sim::Finding& finding) {
  std::vector<std::string> sentences;
  if (finding.kind == sim::Finding::Kind::breach &&
      model::invariants()[finding.invariant].kind == model::InvariantKind::liveness) {
    sentences = sentences_of_breach(plan, run, run.outcome.invariants[finding.invariant]);
  } else if (finding.kind == sim::Finding::Kind::state && finding.condition.word == sim::Condition::Word::leader) {
    sim::World world(plan);
    world.run_until(finding.at);
    sentences.push_back(election_obstacle(plan, world, run, finding.condition.partition));
    sentences.push_back(preferred_leader_sentence(plan.config, world, finding.condition.partition));
  } else if (finding.kind == sim::Finding::Kind::state && finding.condition.word == sim::Condition::Word::isr) {
    sim::World world(plan);
    world.run_until(finding.at);
    sentences = sentences_of_isr(plan, run, world, finding.condition.partition);
  }
  std::erase(sentences, "");
  return sentences;
}

}  // namespace reports
