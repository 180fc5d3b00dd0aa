// Judges the invariants along a run: when a fact can have broken them or, for comparison, after every event.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "model/invariants/history/history.h"
#include "model/invariants/history/log_pairs.h"
#include "model/invariants/invariant.h"
#include "model/invariants/stale_requests.h"
#include "model/invariants/view.h"

namespace model {

struct Concerns;
struct WatchedStep;

struct RowVerdict {
  std::int64_t exposures = 0;  // complete only after Judge::conclude
  bool broken = false;
  GapId excused_by = GapId::none;  // the gap of a bug that Kafka has fixed since, if it has explained a breach
  Breach breach;                   // the first one; of a broken invariant, the first that no gap explains
};

class Judge {
 public:
  Judge(const ClusterConfig& config, const Rules& rules, const std::vector<Node>& nodes);
  // A copy still refers to members of the original. It may only be kept, and copied back to that address.
  explicit Judge(const Judge&) = default;
  Judge& operator=(const Judge&) = delete;

  // Before the facts of that moment are told.
  void on_time(const Moment& moment) { history_.writes.moment = moment; }
  void on_time(Instant now) { history_.writes.moment.now = now; }  // no fault has come or gone since the last call
  // From now on the producer's clock runs too fast or too slow.
  void on_other_clock(NodeId producer) { history_.writes.other_clock[config_.producer_index(producer)] = true; }
  void on_validating_consumer(NodeId consumer) { history_.readers.validating.push_back(consumer); }
  void on_start(NodeId node) { observe_start(history_, view_, node); }
  // A node has reported a gap, before the facts of its step.
  void on_gap(NodeId teller, const GapOpened& gap);
  // Closes every gap whose scope is healthy. The judge does so by itself once per second; call it before a fault.
  void look_at_gaps();
  void on_unclean_request(PartitionId p) { observe_unclean_request(history_, p); }
  // Off while the cluster boots: its facts would count as exposures in every run.
  void count_exposures(bool yes) { counting_ = yes; }

  // A step has told a fact. The nodes are in the state after the step.
  void on_fact(const Told& told);
  // All facts of the step have been told: judges the invariants that they can break.
  void on_step_over();
  // Judges every safety invariant for every partition.
  void judge_all();
  // Nothing is left of any fault: brokers and writers are at work, and what liveness asks for holds already. Periodic
  // rows are not waited for. It judges nothing.
  bool has_recovered() const;
  // The run is over. `quiet`: how long ago the last fault ended; negative: one never did.
  // Returns the liveness invariants for which that is too short.
  // The caller judges those among `deferred` later.
  RowSet conclude(Duration quiet, RowSet deferred = 0);
  // Judges the liveness invariants among `rows` for which the quiet has been long enough, and returns the others.
  RowSet judge_liveness(Duration quiet, RowSet rows = ~RowSet{0});
  // The cluster has recovered, so the liveness invariants among `rows` that hold count as judged. Returns the others.
  RowSet accept_recovery(RowSet rows);
  // The liveness invariants that has_recovered() puts to the test.
  RowSet tested_by_recovery() const;

  // A broker is about to receive a message of the controller, and has then handled it (stale_requests.h).
  void before_control_request(NodeId broker, const Body& request);
  void after_control_request();

  // Only with ClusterConfig::checks_timeouts: see watch_timeouts().
  void on_watched_step(const WatchedStep& step);

  // The invariants that were broken or first excused since the last call, in that order.
  std::vector<InvariantId> take_broken();
  // Acknowledged records found missing since the last call.
  std::vector<RecordLost> take_lost();
  // Records committed twice or out of order since the last call.
  std::vector<Misplaced> take_misplaced();
  // Gaps opened and invariants suspended since the last call.
  std::vector<std::variant<GapOpened, InvariantSuspended>> take_gap_news();
  bool has_news() const {
    return !broken_.empty() || !lost_.empty() || !misplaced_.empty() || !history_.gaps.news.empty();
  }

  const std::vector<RowVerdict>& verdicts() const { return verdicts_; }  // by InvariantId
  const History& history() const { return history_; }
  const View& view() const { return view_; }

 private:
  bool holds_now(const Invariant& row) const;
  bool is_tested(const Invariant& row) const { return row.was_tested == nullptr || row.was_tested(view_); }
  void note(std::size_t row);
  void note_at(std::size_t row, PartitionId p);
  void report(std::size_t row);
  void forbid(std::size_t row, const Told& told);
  void note_forbidden();
  void count_occurrences(std::span<const std::uint8_t> rows, const Told& told);
  void watch_standstills();
  void look_if_settled();
  void close_due_gaps();
  void judge_due();
  void judge_partition(RowSet rows, PartitionId p);
  void judge_cluster(RowSet rows);
  void judge_cluster_row(std::size_t row);
  void collect_misplaced(PartitionId p);
  void add_due(PartitionId p);
  void add_all_due();

  std::span<const Invariant> rows_;
  const ClusterConfig& config_;
  History history_;
  LogPairs logs_;
  View view_;
  const Concerns& concerns_;
  std::vector<RowVerdict> verdicts_;
  std::vector<InvariantId> broken_;
  std::vector<RecordLost> lost_;
  std::vector<Misplaced> misplaced_;
  // Predicates fill it in. Nearly all of them hold, so it is not cleared before each one: note_at and forbid clear it,
  // and ask the failed predicate again.
  Breach breach_;
  bool counting_ = false;
  // Changes that an invariant forbids. They wait until the history knows their fact, because the fact can open a gap.
  std::vector<std::pair<std::size_t, Breach>> forbidden_;
  Instant gaps_looked_at_;
  Instant next_look_;  // for standstills
  bool judges_liveness_ = false;
  std::optional<StaleRequest> stale_request_;
  RowSet unbroken_;                          // invariants that still hold: the others are judged no more
  RowSet due_ = 0;                           // invariants to be judged when the step is over...
  SmallVec<PartitionId, 4> due_partitions_;  // ...for these partitions
  std::vector<char> is_due_;                 // by PartitionId: it is among them

  std::array<std::int64_t, kBits> facts_told_{};  // by kind: the exposures of the invariants without `occurs`
};

}  // namespace model
