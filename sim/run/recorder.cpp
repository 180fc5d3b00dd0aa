#include "sim/run/recorder.h"

#include <algorithm>
#include <map>

#include "model/data/sizes.h"
#include "model/invariants/liveness.h"
#include "model/invariants/timeouts/timeouts.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"
#include "sim/kernel/session.h"

namespace sim {
namespace {

std::vector<BrokerBehind> brokers_behind(const model::ClusterConfig& config, const World& world) {
  std::map<model::NodeId, std::int64_t> bytes;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    const auto p = model::partition_id(i);
    const auto log_of = [&](model::NodeId id) {
      return &std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(id)]).log(p);
    };
    const model::PartitionState* state = world.partition_state(p);
    if (state == nullptr || state->leader == model::kNoNode) continue;
    for (const model::NodeId replica : world.assignment(p)) {
      if (state->isr.contains(replica) || !world.is_running(replica)) continue;
      const std::int64_t lacks = model::bytes_of(config, p, log_of(state->leader)->batches, log_of(replica)->end());
      bytes[replica] = std::min(bytes[replica], INT64_MAX - lacks) + lacks;
    }
  }
  std::vector<BrokerBehind> behind;
  for (const auto& [broker, sum] : bytes) {
    if (sum > 0) behind.push_back({broker, sum});
  }
  return behind;
}

// Without ZooKeeper or a majority of the voters, no leader and no ISR can change.
void note_frozen_metadata(const model::ClusterConfig& config, const World& world, const model::Replicas& voters,
                          Ending& ending) {
  const auto acts = [&](model::NodeId node) { return world.is_running(node) && !world.is_paused(node); };
  const auto acting = static_cast<std::size_t>(std::count_if(voters.begin(), voters.end(), acts));
  ending.lacks_majority = config.is_kraft() && acting <= voters.size() / 2;
  if (config.is_kraft() ? !ending.lacks_majority : acts(model::kZooKeeper)) return;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    const model::PartitionState* state = world.partition_state(model::partition_id(i));
    if (state == nullptr || state->leader == model::kNoNode || !acts(state->leader)) continue;
    if (!std::all_of(state->isr.begin(), state->isr.end(), acts)) ending.frozen.push_back(model::partition_id(i));
  }
}

// The broker whose machine lost the longest log of the partition, the stored leader if none did. It stands for the
// leader where records were destroyed and no leader came again.
model::NodeId last_holder(const model::PartitionHistory& past) {
  model::NodeId holder = past.stored.leader;
  model::Offset longest = 0;
  for (std::size_t id = past.replicas.next_used(1); id < past.replicas.size(); id = past.replicas.next_used(id + 1)) {
    if (past.replicas[id].lost_end <= longest) continue;
    longest = past.replicas[id].lost_end;
    holder = model::node_id(id);
  }
  return holder;
}

}  // namespace

Recorder::Recorder(const Plan& plan, const RunOptions& options, Outcome& outcome, FactKeeper* keeper)
    : plan_(plan),
      options_(options),
      observer_(options.observer),
      outcome_(outcome),
      keeper_(keeper),
      expectations_(plan) {
  if (std::ranges::count(plan.expectations, Expectation::Form::harm, &Expectation::form) > 0 ||
      plan.config.has_application()) {
    options_.keep_figures = true;
    options_.totals_only = false;
  }
  outcome_.invariants.resize(model::invariants().size());
  takes_facts_ = !plan.expectations.empty() || wants_impairments() || keeper != nullptr || options.keep_record_facts ||
                 options.observer != nullptr;
}

void Recorder::watch(const World& world) {
  world_ = &world;
  judge_.emplace(plan_.config, plan_.rules, world.nodes());
  if (wants_impairments()) {
    figures_.emplace(plan_, judge_->history(), world.nodes(), options_);
    // The world has published its first impairments while it was made.
    for (const RecordedImpairment& recorded : outcome_.impairments) figures_->on_impairments({&recorded.change, 1});
  }
  for (std::size_t i = 0; i < plan_.config.consumers.size(); ++i) {
    const model::NodeId consumer = plan_.config.consumer_id(i);
    if (rules_of(plan_, consumer).consumers_validate_positions && !plan_.config.is_real(consumer))
      judge_->on_validating_consumer(consumer);
  }
}

void Recorder::on_start(Time at, model::NodeId node) {
  judge_->on_start(node);
  if (observer_ != nullptr) observer_->on_start(at, node);
}

void Recorder::on_fact(Time at, model::NodeId node, const model::Fact& fact) {
  judge_->count_exposures(at.us >= 0);
  if (takes_facts_ || !quiet_.is_known()) return judge_and_take(at, node, fact);
  judge_->on_time(model::Instant{at.us});
  judge_->on_fact({node, fact});
}

[[gnu::noinline]] void Recorder::judge_and_take(Time at, model::NodeId node, const model::Fact& fact) {
  if (quiet_.is_known()) {
    judge_->on_time(model::Instant{at.us});
  } else {
    judge_->on_time(quiet_.at(at, *world_));
  }
  judge_->on_fact({node, fact});
  take(at, node, fact);
}

void Recorder::on_gap(Time at, model::NodeId node, const model::GapOpened& gap) {
  judge_->on_time(quiet_.at(at, *world_));
  judge_->on_gap(node, gap);
}

// An application may ask for an unclean election, as an operator may.
[[gnu::noinline]] void Recorder::take_inputs(Time at) {
  const std::vector<SessionInput>& inputs = plan_.session->inputs;
  for (; inputs_taken_ < inputs.size() && inputs[inputs_taken_].at <= at; ++inputs_taken_) {
    if (!inputs[inputs_taken_].is_unclean) continue;
    judge_->on_time(model::Instant{at.us});
    judge_->on_unclean_request(inputs[inputs_taken_].partition);
  }
}

void Recorder::on_step_over(Time at) {
  if (plan_.config.has_application()) [[unlikely]]
    take_inputs(at);
  judge_->on_step_over();
  if (judge_->has_news()) [[unlikely]]
    take_news(at);
  if (expectations_.watches_steps() && !is_past_end_) [[unlikely]]
    expectations_.on_step_over(at, *world_, at >= Time{0} && is_calm(*world_, judge_->view()));
  if (observer_ != nullptr) observer_->on_step_over(at);
}

void Recorder::after_control_request(Time at) {
  judge_->after_control_request();
  if (judge_->has_news()) take_news(at);
}

void Recorder::on_watched_step(Time at, const model::WatchedStep& step) {
  if (is_past_end_) return;
  judge_->on_watched_step(step);
  if (judge_->history().timeouts.breach) take_verdicts(at, !at_end_);
}

void Recorder::on_fault(const AppliedFault& applied) {
  tell(*judge_, plan_, applied);
  // A trigger aims at the middle of a change, when liveness cannot be expected. A late packet is a fault at work.
  const Fault& fault = plan_.faults[applied.row];
  if (applied.at > Time{0} && quiet_.is_known() && (applied.undo || !has_trigger(fault)) &&
      !world_->has_late_packets()) {
    judge_->judge_liveness(quiet_.known_length(applied.at));
    take_verdicts(applied.at, false);
  }
  quiet_.on_fault(plan_, applied);
  if (is_past_end_) return;
  outcome_.faults.push_back({applied, {}, outcome_.facts.size(), world_->events(), world_->controller()});
  if (observer_ != nullptr) observer_->on_fault(applied);
}

void Recorder::on_impairments(std::span<const ImpairmentChange> changes) {
  if (is_past_end_) return;
  for (const ImpairmentChange& change : changes) {
    outcome_.impairments.push_back({change, outcome_.facts.size(), outcome_.faults.size()});
  }
  if (figures_) figures_->on_impairments(changes);
  if (observer_ != nullptr) observer_->on_impairments(changes);
}

bool Recorder::has_recovered() {
  judge_->on_time(quiet_.at(world_->now(), *world_));
  return !world_->is_disturbed() && !world_->has_late_packets() && judge_->has_recovered();
}

// The metadata can change long after the last fault, for example when a throttled replica joins the ISR.
model::RowSet Recorder::awaiting_last_commit() const {
  if (!plan_.config.is_kraft() || Time{history().quorum.changed_at.us} + model::kCommitSpreads <= plan_.until) return 0;
  const model::Invariant& row = *model::find_invariant("metadata-arrives");
  model::Breach unused;
  if (outcome_.quiet < row.settles(plan_.config) || row.holds_everywhere(judge_->view(), unused)) return 0;
  return model::RowSet{1} << static_cast<std::size_t>(model::id_of(row));
}

void Recorder::conclude() {
  at_end_ = true;
  const Time at = plan_.until;
  outcome_.quiet = quiet_.lasts(at, *world_);
  judge_->on_time(quiet_.at(at, *world_));
  for (std::size_t i = 0; plan_.config.checks_timeouts && i < plan_.config.machine_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    if (world_->is_running(node))
      on_watched_step(at, {node, {world_->clock_of(node).shows_us(at.us)}, world_->was_impaired(node)});
  }
  deferred_ = awaiting_last_commit();
  undecided_ = judge_->conclude(outcome_.quiet, deferred_);
  take_news(at);
  if (deferred_ != 0 && ends_with_breach(plan_, outcome_)) {
    undecided_ |= judge_->judge_liveness(outcome_.quiet, std::exchange(deferred_, 0));
    take_news(at);
  }
  undecided_ |= deferred_;
  const auto& verdicts = judge_->verdicts();
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    outcome_.invariants[i].exposures = verdicts[i].exposures;
    outcome_.invariants[i].is_undecided = model::contains(undecided_, i);
    for (const model::KnownGap& gap : plan_.rules->known_gaps) {
      if (gap.invariant != model::invariants()[i].name) continue;
      outcome_.invariants[i].promised = false;
      outcome_.invariants[i].closed_by = gap.closed_by;
    }
  }
  outcome_.gaps = judge_->history().gaps.all;
  if (figures_) sum_up();
}

void Recorder::decide_liveness(World& world) {
  const bool decides_all = options_.decides_liveness && undecided_ != 0 && !ends_with_breach(plan_, outcome_);
  if (!decides_all && deferred_ == 0) return;
  is_past_end_ = true;
  takes_facts_ = false;
  observer_ = nullptr;
  figures_.reset();
  Time from = plan_.until;
  if (deferred_ != 0) {
    from = Time{history().quorum.changed_at.us} + model::kCommitSpreads;
    world.run_past_end(from);
    judge_->on_time(quiet_.at(from, world));
    undecided_ = (undecided_ & ~deferred_) | judge_->judge_liveness(quiet_.lasts(from, world), deferred_);
    take_news(from);
  }
  Time faults_end = plan_.until;
  for (const RecordedFault& fault : outcome_.faults) {
    const std::optional<model::Duration>& lasts = plan_.faults[fault.applied.row].lasts;
    if (lasts && !fault.applied.undo) faults_end = std::max(faults_end, fault.applied.at + *lasts);
  }
  // The limit keeps the time of a run in proportion to its scenario. A look costs about one event for each partition.
  const std::uint64_t limit = world.events() + std::max(world.events(), kEventsPastEnd);
  std::uint64_t looked_at = 0;
  int good_looks = 0;
  for (Time at = from + kLookEvery; decides_all && undecided_ != 0 && world.events() + looked_at < limit;
       at = at + kLookEvery) {
    if (world.now() >= faults_end && world.is_disturbed()) break;
    world.run_past_end(at);
    looked_at += 1 + plan_.config.partitions.size();
    const model::Duration quiet = quiet_.lasts(at, world);
    good_looks = has_recovered() ? good_looks + 1 : 0;
    if (good_looks >= kLooksInARow) undecided_ = judge_->accept_recovery(undecided_);
    judge_->look_at_gaps();
    undecided_ = judge_->judge_liveness(quiet, undecided_);
    take_news(at);
  }
  for (std::size_t i = 0; i < outcome_.invariants.size(); ++i) {
    InvariantResult& result = outcome_.invariants[i];
    if (!result.is_undecided) continue;
    result.exposures = judge_->verdicts()[i].exposures;
    result.is_undecided = model::contains(undecided_, i);
  }
}

void Recorder::sum_up() {
  for (std::size_t i = 0; i < plan_.config.partitions.size(); ++i) {
    const model::NodeId leader = model::current_leader(judge_->view(), model::partition_id(i));
    const bool is_known = leader != model::kNoNode && model::is_known_to_cluster(judge_->view(), leader);
    figures_->on_last_leader(model::partition_id(i), is_known ? leader : model::kNoNode);
  }
  std::vector<model::ProduceData> in_flight;
  for (const auto& [broker, partition, batch] : world_->unanswered_batches()) {
    // A deposed leader refuses the batch, or truncates it.
    const model::NodeId leader = model::current_leader(judge_->view(), partition);
    if (leader == broker || leader == model::kNoNode) in_flight.push_back({partition, batch});
  }
  figures_->on_last_in_flight(in_flight);
  figures_->on_last_metadata(*world_);
  figures_->conclude(plan_.until, outcome_);
  note_frozen_metadata(plan_.config, *world_, judge_->history().quorum.voters, outcome_.impact.ending);
  if (plan_.config.data_takes_time) outcome_.impact.ending.behind = brokers_behind(plan_.config, *world_);
}

inline void Recorder::take(Time at, model::NodeId node, const model::Fact& fact) {
  if (is_past_end_) return;
  if (!plan_.expectations.empty()) expectations_.on_fact(at, node, fact);
  if (figures_ || keeper_ != nullptr || options_.keep_record_facts) keep(at, node, fact);
  if (observer_ != nullptr) observer_->on_fact(at, node, fact);
}

void Recorder::keep(Time at, model::NodeId node, const model::Fact& fact) {
  if (figures_) figures_->on_fact(at, node, fact);
  if (keeper_ != nullptr) {
    keeper_->take({at, node, fact}, outcome_.facts);
  } else if (is_record_fact(fact) ? options_.keep_record_facts : options_.keep_facts) {
    outcome_.facts.push_back({at, node, fact});
  }
}

void Recorder::take_gap_news(Time at) {
  for (const auto& news : judge_->take_gap_news()) {
    if (const auto* suspended = std::get_if<model::InvariantSuspended>(&news)) {
      InvariantResult& result = outcome_.invariants[static_cast<std::size_t>(suspended->invariant)];
      if (!is_past_end_ || result.is_undecided) result.suspended = true;
    }
    std::visit([&](const auto& fact) { take(at, fact.broker, fact); }, news);
  }
}

// The findings of the judge become facts, told by the node that they are about.
void Recorder::take_news(Time at) {
  take_gap_news(at);
  if (is_past_end_) {
    judge_->take_lost();
    judge_->take_misplaced();
  }
  for (const model::RecordLost& lost : judge_->take_lost()) {
    model::NodeId leader = world_->partition_state(lost.partition)->leader;
    if (at_end_ && lost.reason == model::LossReason::power_loss) {
      leader = last_holder(judge_->history().partitions[model::index(lost.partition)]);
    }
    if (leader == model::kNoNode) leader = world_->assignment(lost.partition).front();
    judge_->on_fact({leader, lost});
    outcome_.impact.losses.push_back({at, leader, lost});
    take(at, leader, lost);
  }
  take_gap_news(at);
  for (const model::Misplaced& found : judge_->take_misplaced()) {
    const SessionWriter* writer =
        real_writer(plan_, std::visit([](const auto& held) { return held.producer; }, found.fact));
    if (writer != nullptr && writer->is_ambiguous) continue;
    const model::Fact fact = std::visit([](const auto& held) { return model::Fact(held); }, found.fact);
    outcome_.impact.misplaced.push_back({at, found.leader, fact});
    take(at, found.leader, fact);
  }
  take_verdicts(at, !at_end_);
}

void Recorder::take_verdicts(Time at, bool is_of_step) {
  constexpr std::size_t kEventsShown = 8;
  for (const model::InvariantId id : judge_->take_broken()) {
    const model::RowVerdict& verdict = judge_->verdicts()[static_cast<std::size_t>(id)];
    const model::Breach& breach = verdict.breach;
    InvariantResult& result = outcome_.invariants[static_cast<std::size_t>(id)];
    if (is_past_end_ && !result.is_undecided) continue;
    result.broken = true;
    result.promised = verdict.broken;
    result.closed_by = verdict.broken ? "" : model::row_of(verdict.excused_by).fixed_by;
    result.at = at;
    result.event = is_of_step ? world_->events() : 0;
    result.breach = breach;
    if (is_of_step) result.before = ring_.last(breach.broker, kEventsShown);
    const model::InvariantViolated fact{id, breach.broker, breach.has_partition, breach.partition};
    take(at, breach.broker, fact);
    if (is_past_end_) expectations_.on_fact(at, breach.broker, fact);
  }
}

}  // namespace sim
