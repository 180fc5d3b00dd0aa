#include "sim/why/wrong_value.h"

#include <algorithm>
#include <array>
#include <optional>
#include <variant>
#include <vector>

#include "model/facts/facts.h"
#include "model/invariants/history/history.h"
#include "model/invariants/history/log_pairs.h"
#include "model/invariants/invariant.h"
#include "model/invariants/predicates/rows.h"
#include "model/invariants/view.h"
#include "model/node.h"
#include "sim/kernel/world.h"
#include "sim/run/recorder.h"
#include "sim/run/run.h"
#include "sim/why/turning_point.h"

namespace sim {
namespace {

// Repeats a run with its judge, so that predicates can be asked about any moment.
class JudgedReplay {
 public:
  explicit JudgedReplay(const Plan& plan) : recorder_(plan, options_, outcome_), world_(plan, &recorder_) {
    recorder_.watch(world_);
  }
  void go_past(std::uint64_t event) {
    while (world_.events() < event && world_.step()) {
    }
  }
  const std::vector<model::Node>& nodes() const { return world_.nodes(); }
  const model::History& history() const { return recorder_.history(); }

 private:
  RunOptions options_;
  Outcome outcome_;
  Recorder recorder_;
  World world_;
};

// The offset of the metadata record whose commit the fact reports, or its zxid; none if the fact reports no stored
// change.
std::optional<std::int64_t> stored_at(const model::Fact& fact) {
  if (const auto* changed = std::get_if<model::BrokerChanged>(&fact)) return changed->offset;
  if (const auto* changed = std::get_if<model::ElrChanged>(&fact)) return changed->offset;
  if (std::holds_alternative<model::ZkSessionClosed>(fact)) return std::nullopt;  // ZooKeeper decides that itself
  return std::visit(
      [](const auto& held) -> std::optional<std::int64_t> {
        if constexpr (requires { held.zxid; }) return held.zxid;
        return std::nullopt;
      },
      fact);
}

class ValueTracer {
 public:
  ValueTracer(const Plan& plan, const CausalRun& run, std::size_t invariant, std::uint64_t event)
      : plan_(plan),
        run_(run),
        invariant_(invariant),
        row_(model::invariants()[invariant]),
        breach_(run.outcome.invariants[invariant].breach),
        number_(event),
        event_(run.event(event)) {}

  WrongValue trace() const {
    JudgedReplay replay(plan_);
    replay.go_past(number_ - 1);
    // A gap excuses a state that is wrong on purpose, so the beginning of that state is no mistake.
    if (row_.allows == nullptr && !run_.outcome.invariants[invariant_].suspended && number_ > 1 &&
        !holds(replay.nodes(), replay.history())) {
      return found(first_wrong_state(), Lead::unreported);
    }
    model::History before = replay.history();
    replay.go_past(number_);
    const RecordedFact* told = offending_fact(replay.nodes(), before);
    if (told == nullptr) return found(Cause::event(number_), Lead::broke);
    const model::Fact& fact = told->fact;
    if (const std::optional<std::int64_t> offset = stored_at(fact)) {
      const auto* changed = std::get_if<model::PartitionStateChanged>(&fact);
      const std::optional<WrongValue> of_leader =
          changed != nullptr && row_.holds != nullptr ? behind_isr(*changed, replay.history()) : std::nullopt;
      return of_leader ? *of_leader : found(writer_of(*offset, event_), Lead::wrote);
    }
    if (const Cause election = election_taken_up(); election.is_event()) return found(election, Lead::elected);
    if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact); moved != nullptr && is_about_records()) {
      return found(appender_of(*moved, told->node, replay.nodes(), before), Lead::appended);
    }
    if (const auto* appended = std::get_if<model::RecordsAppended>(&fact);
        appended != nullptr && !appended->as_leader) {
      return found(last_truncation(told->node, appended->partition), Lead::truncated);
    }
    const bool is_passed_on =
        std::holds_alternative<model::RecordsConsumed>(fact) || std::holds_alternative<model::RecordsFailed>(fact);
    if (is_passed_on && was_wrong_when_asked(*told)) return found(event_.cause, Lead::answered);
    return found(Cause::event(number_), Lead::broke);
  }

 private:
  // A trail that leads to no step ends at the violation.
  WrongValue found(Cause step, Lead lead) const {
    if (!step.is_event() || step.event() == number_) return {Cause::event(number_), Lead::broke, invariant_};
    return {step, lead, invariant_};
  }

  bool forbids(model::NodeId teller, const model::Fact& fact, const std::vector<model::Node>& nodes,
               const model::History& history) const {
    model::LogPairs logs(plan_.config);
    model::Breach unused;
    return !row_.allows({plan_.config, plan_.rules, nodes, history, logs}, {teller, fact}, unused);
  }
  bool holds(const std::vector<model::Node>& nodes, const model::History& history) const {
    model::LogPairs logs(plan_.config);
    model::Breach unused;
    const model::View view{plan_.config, plan_.rules, nodes, history, logs};
    return row_.holds != nullptr ? row_.holds(view, breach_.partition, unused) : row_.holds_everywhere(view, unused);
  }

  Cause first_wrong_state() const {
    const auto is_wrong_after = [&](std::uint64_t event) {
      JudgedReplay replay(plan_);
      replay.go_past(event);
      return !holds(replay.nodes(), replay.history());
    };
    return Cause::event(turning_point(0, number_ - 1, is_wrong_after) + 1);
  }

  bool can_break(const model::Fact& fact) const {
    const model::PartitionId* partition = model::partition_of(fact);
    const bool is_elsewhere = partition != nullptr && breach_.has_partition && *partition != breach_.partition;
    return model::contains(row_.facts, fact.index()) && !is_elsewhere;
  }

  // The step's first fact that the invariant forbids. For an invariant about a state, the first fact that can break it,
  // and a fact about the partition if there is one. `history` begins before the step, and takes in the earlier facts.
  const RecordedFact* offending_fact(const std::vector<model::Node>& nodes, model::History& history) const {
    model::LogPairs logs(plan_.config);
    std::vector<model::RecordLost> unused;
    const RecordedFact* first = nullptr;
    for (std::size_t i = event_.facts_begin; i < event_.facts_end; ++i) {
      const RecordedFact& told = run_.outcome.facts[i];
      if (model::contains(model::kFindings | model::kGapFacts, told.fact.index())) continue;
      if (row_.allows != nullptr) {
        if (can_break(told.fact) && forbids(told.node, told.fact, nodes, history)) return &told;
        model::observe(history, {plan_.config, plan_.rules, nodes, history, logs}, {told.node, told.fact}, unused);
      } else if (can_break(told.fact)) {
        if (model::partition_of(told.fact) != nullptr) return &told;
        if (first == nullptr) first = &told;
      }
    }
    return first;
  }

  // The last step, up to the violation, that reported a fact for which `fits` is true.
  template <typename Fits>
  Cause last_step_with(Fits fits) const {
    for (std::size_t i = event_.facts_end; i-- > 0;) {
      if (fits(run_.outcome.facts[i])) return run_.told_by[i];
    }
    return {};
  }

  // `storing`: the event in which ZooKeeper stored the change, or in which the quorum committed it.
  Cause writer_of(std::int64_t offset, const CausalEvent& storing) const {
    return plan_.config.is_kraft() ? generator_of(offset) : storing.cause;
  }

  // If the invariant is about elections and the broker has just become leader: the step that wrote its election.
  Cause election_taken_up() const {
    if (row_.occurs != model::is_election) return {};
    const model::BecameLeader* role = nullptr;
    for (std::size_t i = event_.facts_begin; i < event_.facts_end; ++i) {
      const model::Fact& fact = run_.outcome.facts[i].fact;
      if (const auto* leads = std::get_if<model::BecameLeader>(&fact); leads != nullptr && can_break(fact))
        role = leads;
    }
    std::optional<std::size_t> election;
    for (std::size_t i = event_.facts_end; role != nullptr && i-- > 0;) {
      const auto* stored = std::get_if<model::PartitionStateChanged>(&run_.outcome.facts[i].fact);
      if (stored == nullptr || stored->partition != role->partition) continue;
      const bool is_its_reign = stored->state.leader == event_.node && stored->state.leader_epoch == role->leader_epoch;
      if (is_its_reign) election = i;
      if (!is_its_reign && election) break;
    }
    if (!election || !run_.told_by[*election].is_event()) return {};
    return writer_of(std::get<model::PartitionStateChanged>(run_.outcome.facts[*election].fact).zxid,
                     run_.event(run_.told_by[*election].event()));
  }

  // The active controller applies a record to its memory in the step that generates it, and appends it a little later.
  Cause generator_of(model::Offset offset) const {
    const Cause append = last_step_with([&](const RecordedFact& told) {
      const auto* batch = std::get_if<model::MetadataAppended>(&told.fact);
      return batch != nullptr && batch->as_leader && batch->base_offset <= offset &&
             offset < batch->base_offset + batch->count;
    });
    if (!append.is_event()) return {};
    const auto node = static_cast<std::size_t>(run_.event(append.event()).node);
    World world(plan_);
    Cause generator = append;
    bool had_record = false;
    while (world.events() < append.event() && world.step()) {
      const model::QuorumController* controller = model::member_of(world.nodes()[node]).controller;
      const bool has_record = controller != nullptr && controller->working && controller->working->offset > offset;
      if (has_record && !had_record) generator = Cause::event(world.events());
      had_record = has_record;
    }
    return generator;
  }

  // An ISR that a leader proposed is stored some time later. This asks after each step in between whether the invariant
  // would hold if that ISR were stored already. None: no leader proposed the ISR, or the stored state contradicts
  // itself whatever the brokers do, which is the controller's mistake.
  std::optional<WrongValue> behind_isr(const model::PartitionStateChanged& changed,
                                       const model::History& stored) const {
    const auto is_same = [&](const auto* change) {
      return change != nullptr && change->partition == changed.partition;
    };
    const auto asks_for_it = [&](const auto* change) { return is_same(change) && change->to == changed.state.isr; };
    const Cause proposal = last_step_with([&](const RecordedFact& told) {
      return asks_for_it(std::get_if<model::IsrExpandProposed>(&told.fact)) ||
             asks_for_it(std::get_if<model::IsrShrinkProposed>(&told.fact));
    });
    const Cause stored_before = last_step_with([&](const RecordedFact& told) {
      const auto* earlier = std::get_if<model::PartitionStateChanged>(&told.fact);
      return is_same(earlier) && earlier != &changed;
    });
    if (!proposal.is_event() || proposal.event() < stored_before.event()) return std::nullopt;
    if (!holds(model::make_cluster(plan_.config), stored)) return std::nullopt;
    World world(plan_);
    while (world.events() < proposal.event() && world.step()) {
    }
    if (!holds(world.nodes(), stored)) return found(proposal, Lead::proposed);
    for (std::size_t i = run_.event(proposal.event()).facts_end; i < event_.facts_begin; ++i) {
      const Cause step = run_.told_by[i];
      if (!step.is_event() || !can_break(run_.outcome.facts[i].fact)) continue;
      while (world.events() < step.event() && world.step()) {
      }
      if (!holds(world.nodes(), stored)) return found(step, Lead::overtook);
    }
    return std::nullopt;
  }

  // Whether the invariant judges the records that are committed, and not the moment at which they are committed.
  bool is_about_records() const {
    const auto rows = model::client_rows();
    return std::any_of(rows.begin(), rows.end(), [&](const model::Invariant& row) { return row.name == row_.name; });
  }

  // The shortest move of the high watermark that the invariant forbids ends with the offending record.
  Cause appender_of(model::HighWatermarkMoved moved, model::NodeId leader, const std::vector<model::Node>& nodes,
                    const model::History& before) const {
    model::Offset allowed = std::min(moved.from, before.partitions[model::index(moved.partition)].committed.end());
    model::Offset forbidden = moved.to;
    while (forbidden - allowed > 1) {
      moved.to = allowed + (forbidden - allowed) / 2;
      (forbids(leader, moved, nodes, before) ? forbidden : allowed) = moved.to;
    }
    return last_step_with([&](const RecordedFact& told) {
      const auto* batch = std::get_if<model::RecordsAppended>(&told.fact);
      return batch != nullptr && batch->as_leader && batch->partition == moved.partition &&
             batch->base_offset < forbidden && forbidden <= batch->base_offset + batch->count;
    });
  }

  Cause last_truncation(model::NodeId follower, model::PartitionId partition) const {
    constexpr model::FactSet kDecidesLogEnd = model::facts_of<model::Truncated, model::BecameFollower>();
    return last_step_with([&](const RecordedFact& told) {
      return told.node == follower && model::contains(kDecidesLogEnd, told.fact.index()) &&
             *model::partition_of(told.fact) == partition;
    });
  }

  // False if the answer would have been right when the client asked for it. Then the client should have discarded it.
  bool was_wrong_when_asked(const RecordedFact& told) const {
    if (row_.allows == nullptr || event_.kind != EventKind::message) return false;
    const auto is_request = [&](const CausalEvent& event) {
      return event.kind == EventKind::message && event.node == event_.peer && event.peer == event_.node;
    };
    std::uint64_t request = event_.cause.event();
    while (request > 0 && !is_request(run_.event(request))) --request;
    if (request == 0) return false;
    JudgedReplay replay(plan_);
    replay.go_past(run_.event(request).cause.event());
    return forbids(told.node, told.fact, replay.nodes(), replay.history());
  }

  const Plan& plan_;
  const CausalRun& run_;
  std::size_t invariant_;
  const model::Invariant& row_;
  const model::Breach& breach_;
  std::uint64_t number_;  // of the event that broke the invariant
  const CausalEvent& event_;
};

// A violation that the release is known to have says nothing about a violation that the release should not have.
std::size_t earliest_related(const CausalRun& run, std::size_t invariant) {
  const InvariantResult& asked = run.outcome.invariants[invariant];
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const auto* violated = std::get_if<model::InvariantViolated>(&run.outcome.facts[i].fact);
    if (violated == nullptr || run.told_by[i] == Cause()) continue;
    const auto other = static_cast<std::size_t>(violated->invariant);
    const bool is_elsewhere =
        violated->has_partition && asked.breach.has_partition && violated->partition != asked.breach.partition;
    if (!is_elsewhere && run.outcome.invariants[other].promised == asked.promised) return other;
  }
  return invariant;
}

}  // namespace

std::string_view name_of(Lead lead) {
  static constexpr auto kNames = std::to_array<std::string_view>(
      {"broke", "unreported", "wrote", "elected", "proposed", "overtook", "appended", "answered", "truncated"});
  return kNames[static_cast<std::size_t>(lead)];
}

Cause breaking_step(const CausalRun& run, std::size_t invariant) {
  for (std::size_t i = 0; i < run.outcome.facts.size(); ++i) {
    const auto* violated = std::get_if<model::InvariantViolated>(&run.outcome.facts[i].fact);
    if (violated != nullptr && static_cast<std::size_t>(violated->invariant) == invariant) return run.told_by[i];
  }
  return {};
}

WrongValue wrong_value_of(const Plan& plan, const CausalRun& run, std::size_t invariant) {
  const std::size_t first = earliest_related(run, invariant);
  const Cause step = breaking_step(run, first);
  if (!step.is_event()) return {step, Lead::broke, first};
  return ValueTracer(plan, run, first, step.event()).trace();
}

}  // namespace sim
