#include "model/invariants/judge.h"

#include <array>
#include <bit>
#include <utility>

#include "model/invariants/gaps/gap_causes.h"
#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/gaps/old_releases.h"
#include "model/invariants/gaps/standstill_gaps.h"
#include "model/invariants/liveness.h"
#include "model/invariants/timeouts/timeouts.h"
#include "model/rules/gaps.h"

namespace model {

// Which rows a kind of fact concerns.
struct Concerns {
  struct Change {
    decltype(Invariant::allows) allows = nullptr;
    std::size_t row = 0;
  };
  struct OfFact {
    RowSet states = 0;                  // can break the state that the row is about
    std::vector<Change> changes;        // is a change that the row may forbid
    std::vector<std::uint8_t> exposes;  // may be an occurrence of the row's precondition; `occurs` decides
    bool is_of_records = false;         // changes only the log or the high watermark of the replica that tells it
  };
  std::array<OfFact, kBits> by_fact{};
  std::array<decltype(Invariant::holds), kBits> holds{};  // by row; denser than the rows themselves
  RowSet safety_states = 0;
  std::size_t timeouts = 0;  // the row timeouts-kept
  RowSet liveness = 0;
  RowSet of_cluster = 0;  // are about no single partition
};

namespace {

Concerns find_concerns() {
  Concerns found;
  const auto rows = invariants();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const RowSet bit = RowSet{1} << i;
    found.holds[i] = rows[i].holds;
    if (rows[i].needs_timeout_check) found.timeouts = i;
    if (rows[i].holds_everywhere != nullptr) found.of_cluster |= bit;
    if (rows[i].kind == InvariantKind::liveness) {
      found.liveness |= bit;
    } else if (rows[i].allows == nullptr) {
      found.safety_states |= bit;
    }
    for (std::size_t kind = 0; kind < kBits; ++kind) {
      Concerns::OfFact& of_fact = found.by_fact[kind];
      if (contains(rows[i].exposed_by, kind) && rows[i].occurs != nullptr)
        of_fact.exposes.push_back(static_cast<std::uint8_t>(i));
      if (!contains(rows[i].facts, kind)) continue;
      if (rows[i].allows == nullptr) {
        of_fact.states |= bit;
      } else {
        of_fact.changes.push_back({rows[i].allows, i});
      }
    }
  }
  for (const std::size_t kind : {kFactIndex<RecordsAppended>, kFactIndex<HighWatermarkMoved>, kFollowerHighWatermark}) {
    found.by_fact[kind].is_of_records = true;
  }
  return found;
}

const Concerns& concerns() {
  static const Concerns kFound = find_concerns();
  return kFound;
}

std::size_t kind_of(const Fact& fact) {
  const auto* moved = std::get_if<HighWatermarkMoved>(&fact);
  return moved != nullptr && !moved->as_leader ? kFollowerHighWatermark : fact.index();
}

template <typename Visit>
void for_each_bit(Bits bits, Visit&& visit) {
  for (auto low = static_cast<std::uint64_t>(bits); low != 0; low &= low - 1) {
    visit(static_cast<std::size_t>(std::countr_zero(low)));
  }
  for (auto high = static_cast<std::uint64_t>(bits >> 64U); high != 0; high &= high - 1) {
    visit(64 + static_cast<std::size_t>(std::countr_zero(high)));
  }
}

}  // namespace

Judge::Judge(const ClusterConfig& config, const Rules& rules, const std::vector<Node>& nodes)
    : rows_(invariants()),
      config_(config),
      history_(make_history(config)),
      logs_(config),
      view_{config, rules, nodes, history_, logs_},
      concerns_(concerns()),
      verdicts_(rows_.size()),
      unbroken_((RowSet{1} << rows_.size()) - 1),
      is_due_(config.partitions.size()) {
  history_.gaps.has_old_replication = has_old_replication(rules);
  if (config.checks_timeouts) history_.timeouts.deciders.resize(nodes.size());
}

[[gnu::noinline, gnu::cold]] void Judge::note(std::size_t row) {
  const auto id = InvariantId(static_cast<std::uint16_t>(row));
  // A run that ends too soon after a fault gives no verdict on liveness.
  const bool is_verdict = rows_[row].kind == InvariantKind::safety || judges_liveness_;
  Breach breach = std::exchange(breach_, {});
  RowVerdict& verdict = verdicts_[row];
  if (const OpenGap* gap = suspend(history_, view_, id, breach)) {
    if (row_of(gap->what.gap).fixed_by.empty() || verdict.excused_by != GapId::none || !is_verdict) return;
    verdict.excused_by = gap->what.gap;
    verdict.breach = std::move(breach);
    return broken_.push_back(id);
  }
  unbroken_ &= ~(RowSet{1} << row);
  if (rows_[row].holds != nullptr && rows_[row].relies_on.overlaps({Property::committed_log}))
    history_.partitions[index(breach.partition)].is_damaged = true;
  verdict.breach = std::move(breach);
  if (is_verdict) report(row);
}

void Judge::report(std::size_t row) {
  verdicts_[row].broken = true;
  broken_.push_back(InvariantId(static_cast<std::uint16_t>(row)));
}

[[gnu::noinline, gnu::cold]] void Judge::forbid(std::size_t row, const Told& told) {
  breach_ = {};
  ENSURE(!rows_[row].allows(view_, told, breach_));
  forbidden_.emplace_back(row, std::exchange(breach_, {}));
}

[[gnu::noinline, gnu::cold]] void Judge::note_forbidden() {
  watch_standstills();  // the look that is due at the end of this step would come too late for these breaches
  for (auto& [row, breach] : std::exchange(forbidden_, {})) {
    if (!contains(unbroken_, row)) continue;
    breach_ = std::move(breach);
    note(row);
  }
}

[[gnu::noinline, gnu::cold]] void Judge::note_at(std::size_t row, PartitionId p) {
  breach_ = {kNoNode, true, p, {}};
  ENSURE(!rows_[row].holds(view_, p, breach_));
  note(row);
}

void Judge::judge_cluster_row(std::size_t row) {
  breach_ = {};
  if (!rows_[row].holds_everywhere(view_, breach_)) note(row);
}

[[gnu::flatten]] void Judge::on_fact(const Told& told) {
  const std::size_t kind = kind_of(told.fact);
  const Concerns::OfFact& concerned = concerns_.by_fact[kind];
  for (const Concerns::Change& change : concerned.changes) {
    if (!verdicts_[change.row].broken && !change.allows(view_, told, breach_)) [[unlikely]]
      forbid(change.row, told);
  }
  facts_told_[kind] += counting_ ? 1 : 0;
  if (!concerned.exposes.empty()) [[unlikely]]
    count_occurrences(concerned.exposes, told);
  observe(history_, view_, told, lost_);
  if (!forbidden_.empty()) [[unlikely]]
    note_forbidden();
  const RowSet states = concerned.states;
  if (states == 0) return;
  const bool is_alone = concerned.is_of_records && (due_ == 0 || view_.changed == told.teller);
  view_.changed = is_alone ? told.teller : kNoNode;
  due_ |= states;
  const PartitionId* partition = partition_of(told.fact);
  if (partition != nullptr) return add_due(*partition);
  // A fact about the cluster or a broker concerns every partition, once there are any.
  if (history_.has_partitions) add_all_due();
}

[[gnu::noinline]] void Judge::count_occurrences(std::span<const std::uint8_t> rows, const Told& told) {
  if (!counting_) return;
  for (const std::uint8_t row : rows) {
    if (rows_[row].occurs(view_, told)) ++verdicts_[row].exposures;
  }
}

[[gnu::noinline]] void Judge::add_all_due() {
  for (std::size_t p = 0; p < history_.partitions.size(); ++p) add_due(partition_id(p));
}

inline void Judge::add_due(PartitionId p) {
  if (std::exchange(is_due_[index(p)], true)) return;
  due_partitions_.push_back(p);
}

void Judge::judge_partition(RowSet rows, PartitionId p) {
  for_each_bit(rows & unbroken_ & ~concerns_.of_cluster, [&](std::size_t row) {
    if (!concerns_.holds[row](view_, p, breach_)) note_at(row, p);
  });
}

void Judge::on_gap(NodeId teller, const GapOpened& gap) { note_reported_gap(history_, view_, teller, gap); }

void Judge::look_at_gaps() {
  gaps_looked_at_ = history_.writes.moment.now;
  close_gaps(history_, view_, lost_);
}

// A scope is healthy only if its invariants hold, so a gap that closes needs no further check of them. The exception is
// a replica, whose gap also closes when the replica lacks more records than its machine lost.
[[gnu::noinline]] void Judge::close_due_gaps() {
  for (const PartitionId p : due_partitions_) {
    if (!close_gaps_of(history_, view_, p, lost_)) continue;
    due_ |= concerns_.safety_states & ~concerns_.of_cluster;
    view_.changed = kNoNode;
  }
  if (Clock(history_.writes.moment.now).has_elapsed(gaps_looked_at_, seconds(1))) look_at_gaps();
}

// A fault and its consequences bring parts of the cluster to a standstill all the time. Liveness invariants ask nothing
// of the cluster then, so only the standstills that outlast the recovery are gaps.
[[gnu::noinline]] void Judge::look_if_settled() {
  const Moment& moment = history_.writes.moment;
  next_look_.us = moment.now.us + seconds(1).us;
  if (!moment.quiet_since || *moment.quiet_since == kNever) return;
  const Duration settles = std::min(history_.writes.settles, history_.writes.settles_if_idle);
  if (Clock(moment.now).has_elapsed(*moment.quiet_since, settles)) look_at_standstills(history_, view_);
}

inline void Judge::watch_standstills() {
  if (history_.writes.moment.now.us >= next_look_.us) [[unlikely]]
    look_if_settled();
}

[[gnu::flatten]] void Judge::on_step_over() {
  watch_standstills();
  if (!history_.gaps.open.empty()) [[unlikely]]
    close_due_gaps();

  judge_due();
}

[[gnu::noinline, gnu::cold]] void Judge::collect_misplaced(PartitionId p) {
  const std::vector<Misplaced> found = std::exchange(history_.partitions[index(p)].misplaced, {});
  misplaced_.insert(misplaced_.end(), found.begin(), found.end());
}

[[gnu::noinline]] void Judge::judge_cluster(RowSet rows) {
  for_each_bit(rows & unbroken_ & concerns_.of_cluster, [&](std::size_t row) { judge_cluster_row(row); });
}

inline void Judge::judge_due() {
  const RowSet rows = std::exchange(due_, 0);
  if (rows == 0) return;
  for (const PartitionId p : due_partitions_) {
    is_due_[index(p)] = false;
    if (!history_.partitions[index(p)].misplaced.empty()) [[unlikely]]
      collect_misplaced(p);
    judge_partition(rows, p);
  }
  due_partitions_.clear();
  if ((rows & concerns_.of_cluster) != 0) judge_cluster(rows);
  view_.changed = kNoNode;
}

void Judge::judge_all() {
  due_ = concerns_.safety_states;
  view_.changed = kNoNode;
  add_all_due();
  judge_due();
}

void Judge::before_control_request(NodeId broker, const Body& request) {
  stale_request_ = stale_request(view_, broker, request);
}

void Judge::after_control_request() {
  const std::optional<StaleRequest> stale = std::exchange(stale_request_, std::nullopt);
  if (!stale || !contains(unbroken_, static_cast<std::size_t>(stale->invariant))) return;
  if (!was_ignored(view_, *stale, breach_)) note(static_cast<std::size_t>(stale->invariant));
}

void Judge::on_watched_step(const WatchedStep& step) {
  if (!contains(unbroken_, concerns_.timeouts)) return;
  watch_timeouts(history_.timeouts, view_, step);
  verdicts_[concerns_.timeouts].exposures = history_.timeouts.decisions;
  if (history_.timeouts.breach) judge_cluster_row(concerns_.timeouts);
}

bool Judge::holds_now(const Invariant& row) const {
  if (row.is_reached != nullptr) return row.is_reached(view_);
  Breach unused;
  bool holds = row.holds_everywhere == nullptr || row.holds_everywhere(view_, unused);
  for (std::size_t p = 0; holds && row.holds != nullptr && p < history_.partitions.size(); ++p)
    holds = row.holds(view_, partition_id(p), unused);
  return holds;
}

bool Judge::has_recovered() const {
  bool holds = is_at_work(view_);
  for_each_bit(concerns_.liveness, [&](std::size_t number) {
    const Invariant& row = rows_[number];
    holds = holds && (row.is_periodic || !applies_to(row, config_) || holds_now(row));
  });
  return holds;
}

RowSet Judge::tested_by_recovery() const {
  RowSet tested = 0;
  for_each_bit(concerns_.liveness, [&](std::size_t number) {
    const Invariant& row = rows_[number];
    if (!row.is_periodic && applies_to(row, config_) && is_tested(row)) tested |= RowSet{1} << number;
  });
  return tested;
}

RowSet Judge::accept_recovery(RowSet rows) {
  for_each_bit(rows & unbroken_, [&](std::size_t row) {
    if (is_tested(rows_[row]) && !holds_now(rows_[row])) return;
    if (is_tested(rows_[row])) ++verdicts_[row].exposures;
    rows &= ~(RowSet{1} << row);
  });
  return rows;
}

RowSet Judge::judge_liveness(Duration quiet, RowSet rows) {
  const Moment& moment = history_.writes.moment;
  RowSet settled = 0, unsettled = 0;
  for_each_bit(rows & concerns_.liveness, [&](std::size_t number) {
    const Invariant& row = rows_[number];
    if (!applies_to(row, config_) || verdicts_[number].broken) return;
    const Duration detours = row.waits_for_clients ? moment.client_detours : Duration{};
    const bool is_too_soon = quiet.us < 0 || quiet < quiet_needed(row, config_, moment.quiet_since != kNever) + detours;
    if (is_too_soon || (row.is_under_way != nullptr && row.is_under_way(view_) && !holds_now(row))) {
      unsettled |= RowSet{1} << number;
    } else if (is_tested(row)) {
      settled |= RowSet{1} << number;
    }
  });
  if (settled == 0) return unsettled;
  look_at_standstills(history_, view_);
  judges_liveness_ = true;
  for_each_bit(settled, [&](std::size_t row) {
    ++verdicts_[row].exposures;
    if (!contains(unbroken_, row)) return report(row);
    if (rows_[row].holds_everywhere != nullptr) judge_cluster_row(row);
  });
  for (std::size_t p = 0; p < history_.partitions.size(); ++p) judge_partition(settled, partition_id(p));
  judges_liveness_ = false;
  return unsettled;
}

RowSet Judge::conclude(Duration quiet, RowSet deferred) {
  for (std::size_t row = 0; row < rows_.size(); ++row) {
    if (rows_[row].occurs != nullptr) continue;
    for_each_bit(rows_[row].exposed_by, [&](std::size_t kind) { verdicts_[row].exposures += facts_told_[kind]; });
  }
  look_at_gaps();
  if (quiet.us >= 0) look_at_standstills(history_, view_);
  observe_end(history_, view_, lost_);
  return judge_liveness(quiet, ~deferred);
}

std::vector<InvariantId> Judge::take_broken() { return std::exchange(broken_, {}); }
std::vector<RecordLost> Judge::take_lost() { return std::exchange(lost_, {}); }
std::vector<std::variant<GapOpened, InvariantSuspended>> Judge::take_gap_news() {
  return std::exchange(history_.gaps.news, {});
}
std::vector<Misplaced> Judge::take_misplaced() { return std::exchange(misplaced_, {}); }

}  // namespace model
