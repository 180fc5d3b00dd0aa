#include "sim/why/slice.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "model/base/stable_sort.h"
#include "sim/why/hindrance.h"

namespace sim {
namespace {

using model::NodeId;

// Latency and processing take less. A message that takes longer was held back.
constexpr model::Duration kOnTime = model::milliseconds(100);

// What a fact is about, for state at one node.
enum class Topic : std::uint8_t { none, partition, controller, broker, quorum };
struct Subject {
  Topic topic{};
  std::size_t which = 0;
  auto operator<=>(const Subject&) const = default;
};

Subject of_broker(NodeId node) { return {Topic::broker, static_cast<std::size_t>(node)}; }

Subject subject_of(const model::Fact& fact) {
  using namespace model;
  if (const PartitionId* partition = partition_of(fact)) return {Topic::partition, index(*partition)};
  const Subject controller{Topic::controller, 0}, quorum{Topic::quorum, 0};
  return std::visit(
      overloaded{
          [](const ZkSessionOpened& f) { return of_broker(f.owner); },
          [](const ZkSessionClosed& f) { return of_broker(f.owner); },
          [](const BrokerRegistered& f) { return of_broker(f.broker); },
          [](const BrokerUnregistered& f) { return of_broker(f.broker); },
          [](const BrokerChanged& f) { return of_broker(f.broker); },
          [&](const ControllerElected&) { return controller; }, [&](const ControllerVacated&) { return controller; },
          [&](const ControllerEpochChanged&) { return controller; },
          [&](const BelievesController&) { return controller; }, [&](const ControllerResigned&) { return controller; },
          [&](const ControllerMoved&) { return controller; }, [&](const LeaderChange&) { return quorum; },
          [&](const ControllerRaceLost&) { return controller; }, [&](const QuorumRoleChanged&) { return quorum; },
          [&](const VoteAnswered&) { return quorum; }, [&](const VotersChanged&) { return quorum; },
          [&](const VoterChangeRefused&) { return quorum; }, [](const auto&) { return Subject{}; }},
      fact);
}

class Slicer {
 public:
  Slicer(const Plan& plan, const CausalRun& run) : plan_(plan), run_(run), hindrances_(run) { read_events(); }

  Slice slice(const std::vector<Cause>& targets, std::optional<model::PartitionId> partition) {
    partitions_.clear();
    known_.clear();
    linked_.clear();
    notable_.clear();
    slice_.targets = targets;
    look_at(targets);
    if (partition) partitions_ = {*partition};
    for (const Cause target : targets) want(target);
    while (!open_.empty()) {
      const Cause next = open_.back();
      open_.pop_back();
      next.is_event() ? trace_event(next.event()) : trace_fault(next.fault());
    }
    const auto earlier = [&](Cause a, Cause b) { return run_.order(a) < run_.order(b); };
    std::sort(slice_.steps.begin(), slice_.steps.end(), earlier);
    model::stable_sort(slice_.links, [&](const Link& a, const Link& b) { return earlier(a.to, b.to); });
    return std::exchange(slice_, {});
  }

 private:
  // Who was heard where, and which step told of what.
  void read_events() {
    for (std::size_t i = 0; i < run_.events.size(); ++i) {
      const CausalEvent& event = run_.events[i];
      if (event.kind == EventKind::message) heard_[{event.node, event.peer}].push_back(i + 1);
      if (event.kind == EventKind::started) started_[event.node].push_back(i + 1);
      for (std::size_t f = event.facts_begin; f < event.facts_end; ++f) {
        const model::Fact& fact = run_.outcome.facts[f].fact;
        const Subject subject = subject_of(fact);
        if (std::holds_alternative<model::BecameLeader>(fact) || std::holds_alternative<model::RecordsAppended>(fact)) {
          facts_about_[{subject.which, fact.index()}].push_back(f);
        }
        // A refusal does not change the node.
        const bool is_refusal = std::holds_alternative<model::RequestFenced>(fact) ||
                                std::holds_alternative<model::NotEnoughReplicas>(fact);
        if (is_routine(fact) || is_refusal || subject.topic == Topic::none) continue;
        std::vector<std::uint64_t>& told = told_[{event.node, subject}];
        if (told.empty() || told.back() != i + 1) told.push_back(i + 1);
        if (const auto* state = std::get_if<model::PartitionStateChanged>(&fact)) {
          decided_[subject.which].push_back({i + 1, state->state.leader_epoch});
        }
      }
    }
  }

  // What the slice is about decides which steps are worth telling.
  void look_at(const std::vector<Cause>& targets) {
    bool any_notable = false;
    for (const Cause target : targets) {
      each_fact(target, [&](const model::Fact& fact) {
        if (const model::PartitionId* partition = model::partition_of(fact)) partitions_.insert(*partition);
        any_notable = any_notable || !is_routine(fact);
      });
    }
    tells_records_ = !any_notable;
  }

  template <typename Visit>
  void each_fact(Cause what, Visit visit) const {
    if (!what.is_event()) return;
    const CausalEvent& event = run_.event(what.event());
    for (std::size_t f = event.facts_begin; f < event.facts_end; ++f) visit(run_.outcome.facts[f].fact);
  }

  // But for those about other partitions than the slice.
  template <typename Visit>
  void each_own_fact(std::uint64_t number, Visit visit) const {
    each_fact(Cause::event(number), [&](const model::Fact& fact) {
      const model::PartitionId* partition = model::partition_of(fact);
      if (partition == nullptr || partitions_.empty() || partitions_.contains(*partition)) visit(fact);
    });
  }

  // One step of a large cluster has thousands of facts, and each of them may ask about the same earlier step.
  bool is_notable(std::uint64_t number) {
    const auto [known, is_new] = notable_.try_emplace(number, false);
    bool& found = known->second;
    if (!is_new) return found;
    each_own_fact(number, [&](const model::Fact& fact) {
      const bool is_check = std::holds_alternative<model::IsrCheckStarted>(fact);
      found = found || (!is_check && (tells_records_ || !is_routine(fact)));
    });
    return found;
  }

  void want(Cause step) {
    if (!known_.insert(run_.order(step)).second) return;
    slice_.steps.push_back(step);
    open_.push_back(step);
  }
  // A step that is told, and led no further back.
  void want_leaf(Cause step) {
    if (known_.insert(run_.order(step)).second) slice_.steps.push_back(step);
  }
  void link(Cause from, Cause to, LinkKind kind, std::vector<std::uint64_t> through = {}, std::uint64_t last = 0) {
    if (!linked_.emplace(run_.order(from), run_.order(to)).second) return;
    slice_.links.push_back({from, to, kind, std::move(through), last});
  }

  void trace_fault(std::uint32_t number) {
    const AppliedFault& applied = run_.fault(number).applied;
    if (applied.cause == Cause()) return;
    want(applied.cause);
    link(applied.cause, Cause::fault(number), applied.undo ? LinkKind::undoing : LinkKind::trigger);
  }

  void trace_event(std::uint64_t number) {
    trace_lag(number);
    const bool was_silent = trace_silence(number);
    trace_delay(number);
    const bool was_decided = trace_decision(number);
    if (!was_silent && !was_decided) trace_beginning(number);
    trace_state(number);
  }

  std::optional<std::uint64_t> last_heard(NodeId listener, NodeId speaker, std::uint64_t before) const {
    const auto found = heard_.find({listener, speaker});
    if (found == heard_.end()) return std::nullopt;
    const auto next = std::lower_bound(found->second.begin(), found->second.end(), before);
    if (next == found->second.begin()) return std::nullopt;
    return *(next - 1);
  }

  struct Silence {
    std::uint32_t fault = 0;
    std::uint64_t heard = 0;  // last, before it; 0: never, or of nobody in particular
  };

  std::vector<Silence> silence_before(std::uint64_t number) const {
    const CausalEvent& event = run_.event(number);
    std::vector<Silence> silence;
    std::vector<NodeId> speakers;
    each_fact(Cause::event(number), [&](const model::Fact& fact) {
      for (const NodeId node : silent_ones(fact)) speakers.push_back(node);
    });
    // In KRaft mode the fact about a time-out comes when its record is committed, and another step may do that.
    const bool are_named = !speakers.empty();
    if (!are_named && (event.kind != EventKind::timer || !is_time_out(event.timer.kind))) return silence;
    if (!are_named && event.timer.kind == model::TimerKind::isr_check) return silence;
    for (std::size_t i = 0; !are_named && i < plan_.config.node_count(); ++i) {
      speakers.push_back(model::node_id(i));
    }
    const Time armed = event.cause.is_event() ? run_.at(event.cause) : plan_.begins;
    for (const NodeId speaker : speakers) {
      if (speaker == event.node) continue;
      const std::optional<std::uint64_t> heard = last_heard(event.node, speaker, number);
      // The step did not wait for this node, or has heard it since the timer was set.
      if (!are_named && (!heard || run_.event(*heard).at > armed)) continue;
      const Time since = heard ? run_.event(*heard).at : armed;
      for (const Hindrance& fault : hindrances_.between(speaker, event.node, since, event.at)) {
        silence.push_back({fault.number, are_named ? heard.value_or(0) : 0});
      }
    }
    return silence;
  }

  bool trace_silence(std::uint64_t number) {
    const std::vector<Silence> silence = silence_before(number);
    for (const Silence& one : silence) {
      want(Cause::fault(one.fault));
      link(Cause::fault(one.fault), Cause::event(number), LinkKind::silence, {}, one.heard);
    }
    return !silence.empty();
  }

  // The faults that held a message back.
  std::vector<std::uint32_t> delay_of(std::uint64_t number) const {
    const CausalEvent& event = run_.event(number);
    if (event.kind == EventKind::timer || event.kind == EventKind::started || !event.cause.is_event()) return {};
    const Time sent = run_.at(event.cause);
    if (event.at - sent <= kOnTime) return {};
    const NodeId peer = event.peer == model::kNoNode ? event.node : event.peer;
    std::vector<std::uint32_t> ends;
    for (const Hindrance& fault : hindrances_.between(peer, event.node, sent, event.at)) {
      ends.push_back(fault.ended_by != 0 ? fault.ended_by : fault.number);
    }
    return ends;
  }

  void trace_delay(std::uint64_t number) {
    for (const std::uint32_t fault : delay_of(number)) {
      want(Cause::fault(fault));
      link(Cause::fault(fault), Cause::event(number), LinkKind::held_back);
    }
  }

  static LinkKind link_kind(const CausalEvent& event) {
    if (event.cause.is_fault()) return LinkKind::fault;
    if (event.kind == EventKind::message) return LinkKind::message;
    return event.kind == EventKind::timer ? LinkKind::timer : LinkKind::connection;
  }

  // A periodic timer was set by its own last round.
  bool is_periodic(std::uint64_t number) const {
    const CausalEvent& event = run_.event(number);
    if (event.kind != EventKind::timer || !event.cause.is_event()) return false;
    const CausalEvent& setter = run_.event(event.cause.event());
    return setter.kind == EventKind::timer && setter.timer == event.timer;
  }

  // Goes back through steps without a fact, to a step that is told.
  void trace_beginning(std::uint64_t number) {
    if (is_periodic(number)) return;
    const LinkKind kind = link_kind(run_.event(number));
    std::vector<std::uint64_t> through;
    Cause before = run_.event(number).cause;
    while (before.is_event() && !is_told(before.event())) {
      through.push_back(before.event());
      if (is_periodic(before.event()) || run_.at(before) < Time{0}) break;
      before = run_.event(before.event()).cause;
    }
    std::reverse(through.begin(), through.end());
    if (before == Cause() || (before.is_event() && !through.empty() && through.front() == before.event())) {
      return end_at_root(number, kind, through);
    }
    if (before.is_event() && run_.at(before) < Time{0}) {
      want_leaf(before);
    } else {
      want(before);
    }
    link(before, Cause::event(number), kind, through);
  }

  bool is_told(std::uint64_t number) {
    return is_notable(number) || !delay_of(number).empty() || !silence_before(number).empty();
  }

  // Only a periodic timer or the boot led there. Its first step stands for it.
  void end_at_root(std::uint64_t number, LinkKind kind, std::vector<std::uint64_t> through) {
    if (through.empty()) return;
    const Cause root = Cause::event(through.front());
    through.erase(through.begin());
    want_leaf(root);
    link(root, Cause::event(number), kind, std::move(through));
  }

  // A broker takes a role because the cluster's state says so. In KRaft mode it is told by the metadata log, and which
  // fetch brought the record does not matter; what does is that the broker had to start first.
  bool trace_decision(std::uint64_t number) {
    bool any = false;
    each_own_fact(number, [&](const model::Fact& fact) {
      const auto* leader = std::get_if<model::BecameLeader>(&fact);
      const auto* follower = std::get_if<model::BecameFollower>(&fact);
      const auto decided = decided_.find(subject_of(fact).which);
      if ((leader == nullptr && follower == nullptr) || decided == decided_.end()) return;
      const model::LeaderEpoch epoch = leader != nullptr ? leader->leader_epoch : follower->leader_epoch;
      const auto state = std::find_if(decided->second.begin(), decided->second.end(), [&](const Decision& decision) {
        return decision.leader_epoch == epoch && decision.event < number;
      });
      if (state == decided->second.end() || run_.event(state->event).at < Time{0}) return;
      any = plan_.config.is_kraft();
      want(Cause::event(state->event));
      link(Cause::event(state->event), Cause::event(number), LinkKind::decided);
      const std::vector<std::uint64_t>& starts = started_[run_.event(number).node];
      const auto start = std::lower_bound(starts.begin(), starts.end(), number);
      if (!any || start == starts.begin() || *(start - 1) < state->event) return;
      want(Cause::event(*(start - 1)));
      link(Cause::event(*(start - 1)), Cause::event(number), LinkKind::state);
    });
    return any;
  }

  // The nearest earlier step of another node that told such a fact about the partition, after the boot.
  template <typename F, typename Fits>
  std::uint64_t last_told(std::size_t before, model::PartitionId partition, Fits fits) const {
    const auto found = facts_about_.find({index(partition), model::Fact(F{}).index()});
    if (found == facts_about_.end()) return 0;
    const std::vector<std::size_t>& facts = found->second;
    for (auto at = std::lower_bound(facts.begin(), facts.end(), before); at != facts.begin();) {
      const std::size_t i = *--at;
      if (run_.told_by[i].is_event() && fits(run_.outcome.facts[i].node, std::get<F>(run_.outcome.facts[i].fact))) {
        return run_.told_by[i].event();
      }
    }
    return 0;
  }

  // Why a leader lacks records that the one before it had, or a follower has records that its leader lacks: what kept
  // them from being copied. No message shows that.
  void trace_lag(std::uint64_t number) {
    const std::size_t begin = run_.event(number).facts_begin;
    each_own_fact(number, [&](const model::Fact& fact) {
      // The step may be the old leader's truncation. The teller of the loss is the leader that lacks the records.
      if (const auto* lost = std::get_if<model::RecordLost>(&fact)) {
        lag_of_leader(number, teller_of(number, fact), lost->partition);
      }
      if (const auto* cut = std::get_if<model::Truncated>(&fact); cut != nullptr && !cuts_nothing(fact)) {
        see_leader(number, begin, cut->partition);
      }
      if (const auto* reset = std::get_if<model::PositionReset>(&fact)) see_leader(number, begin, reset->partition);
    });
  }

  void see_leader(std::uint64_t number, std::size_t before, model::PartitionId partition) {
    const NodeId self = run_.event(number).node;
    const std::uint64_t led = last_told<model::BecameLeader>(
        before, partition, [&](NodeId node, const model::BecameLeader&) { return node != self; });
    if (led == 0 || run_.event(led).at < Time{0}) return;
    want(Cause::event(led));
    link(Cause::event(led), Cause::event(number), LinkKind::state);
    lag_of_leader(led, run_.event(led).node, partition);
  }

  NodeId teller_of(std::uint64_t number, const model::Fact& fact) const {
    const CausalEvent& event = run_.event(number);
    for (std::size_t i = event.facts_begin; i < event.facts_end; ++i) {
      if (&run_.outcome.facts[i].fact == &fact) return run_.outcome.facts[i].node;
    }
    return event.node;
  }

  void lag_of_leader(std::uint64_t number, NodeId leader, model::PartitionId partition) {
    const CausalEvent& event = run_.event(number);
    const auto by_old_leader = [&](NodeId node, const model::RecordsAppended& f) {
      return f.as_leader && node != leader;
    };
    const auto as_copy = [&](NodeId node, const model::RecordsAppended& f) { return !f.as_leader && node == leader; };
    const std::uint64_t written = last_told<model::RecordsAppended>(event.facts_begin, partition, by_old_leader);
    const std::uint64_t copied = last_told<model::RecordsAppended>(event.facts_begin, partition, as_copy);
    if (written == 0 || written <= copied) return;
    const Time since = copied == 0 ? plan_.begins : run_.event(copied).at;
    for (const Hindrance& fault : hindrances_.between(run_.event(written).node, leader, since, event.at)) {
      want(Cause::fault(fault.number));
      link(Cause::fault(fault.number), Cause::event(number), LinkKind::not_copied, {}, copied);
    }
  }

  // Who may lead depends on the ISR before, which another node may have written.
  void trace_former_state(std::uint64_t number, std::size_t partition) {
    const std::vector<Decision>& decided = decided_[partition];
    const auto next =
        std::find_if(decided.begin(), decided.end(), [&](const Decision& d) { return d.event >= number; });
    if (next == decided.begin() || run_.event((next - 1)->event).at < Time{0}) return;
    want(Cause::event((next - 1)->event));
    link(Cause::event((next - 1)->event), Cause::event(number), LinkKind::state);
  }

  void trace_state(std::uint64_t number) {
    const NodeId node = run_.event(number).node;
    each_own_fact(number, [&](const model::Fact& fact) {
      const Subject subject = subject_of(fact);
      if (std::holds_alternative<model::PartitionStateChanged>(fact)) trace_former_state(number, subject.which);
      const auto told = told_.find({node, subject});
      if (subject.topic == Topic::none || told == told_.end()) return;
      const auto next = std::lower_bound(told->second.begin(), told->second.end(), number);
      if (next == told->second.begin()) return;
      const std::uint64_t before = *(next - 1);
      // A state from the boot is the normal one, and needs no explanation.
      if (run_.event(before).at < Time{0} || !is_notable(before)) return;
      want(Cause::event(before));
      link(Cause::event(before), Cause::event(number), LinkKind::state);
    });
  }

  const Plan& plan_;
  const CausalRun& run_;
  Hindrances hindrances_;
  std::map<std::pair<NodeId, NodeId>, std::vector<std::uint64_t>> heard_;  // listener, speaker: events
  std::map<std::pair<NodeId, Subject>, std::vector<std::uint64_t>> told_;
  struct Decision {
    std::uint64_t event = 0;
    model::LeaderEpoch leader_epoch = 0;
  };
  std::map<std::size_t, std::vector<Decision>> decided_;  // by partition: its state was written
  std::map<NodeId, std::vector<std::uint64_t>> started_;
  // By partition and kind of fact: the places in Outcome::facts of the facts that last_told looks for.
  std::map<std::pair<std::size_t, std::size_t>, std::vector<std::size_t>> facts_about_;

  // The members below belong to the slice that is being made.
  std::set<model::PartitionId> partitions_;  // that the targets are about; empty: all
  bool tells_records_ = false;
  std::set<std::size_t> known_;                           // by order
  std::set<std::pair<std::size_t, std::size_t>> linked_;  // by order
  std::map<std::uint64_t, bool> notable_;                 // by event
  std::vector<Cause> open_;
  Slice slice_;
};

}  // namespace

std::string_view name_of(LinkKind kind) {
  static constexpr auto kNames =
      std::to_array<std::string_view>({"message", "timer", "connection", "fault", "undoing", "trigger", "state",
                                       "decided", "silence", "held_back", "not_copied", "needed"});
  return kNames[static_cast<std::size_t>(kind)];
}

bool is_routine(const model::Fact& fact) {
  using namespace model;
  constexpr FactSet kRoutine =
      facts_of<HighWatermarkMoved, RecordsAppended, RecordsAcknowledged, AcksAllAnswered, ControlRequestApplied,
               IsrCheckStarted, MetadataAppended, MetadataHighWatermarkMoved, ZnodeCreated, ZnodeDeleted,
               RecordsConsumed, LatestOffsetAnswered, OffsetCommitted>();
  return contains(kRoutine, fact.index());
}

bool cuts_nothing(const model::Fact& fact) {
  const auto* cut = std::get_if<model::Truncated>(&fact);
  return cut != nullptr && cut->from <= cut->to;
}

Slice slice_of(const Plan& plan, const CausalRun& run, const std::vector<Cause>& targets,
               std::optional<model::PartitionId> partition) {
  return Slicer(plan, run).slice(targets, partition);
}

std::vector<Slice> slices_of(const Plan& plan, const CausalRun& run, const std::vector<std::vector<Cause>>& questions) {
  Slicer slicer(plan, run);
  std::vector<Slice> slices;
  for (const std::vector<Cause>& targets : questions) slices.push_back(slicer.slice(targets, std::nullopt));
  return slices;
}

}  // namespace sim
