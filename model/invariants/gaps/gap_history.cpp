#include "model/invariants/gaps/gap_history.h"

#include <algorithm>
#include <limits>

#include "model/base/ensure.h"
#include "model/invariants/gaps/recovery.h"
#include "model/invariants/history/acknowledged.h"
#include "model/invariants/view.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

template <typename AnyHistory>
auto& openings_around(AnyHistory& history, const GapOpened& gap) {
  return gap.has_partition ? history.partitions[index(gap.partition)].gaps : history.gaps.without_partition;
}

bool loses_records(const OpenGap& gap) { return !gap.until && row_of(gap.what.gap).reason != LossReason::none; }

bool is_in_scope(const View& view, const GapOpened& gap, const Invariant& invariant, const Breach& breach) {
  const GapScope scope = row_of(gap.gap).scope;
  if (scope == GapScope::replica) return gap.broker == breach.lacking;
  if (scope != GapScope::node || gap.broker == breach.broker) return true;
  if (invariant.waits_for_clients && view.config.is_broker(gap.broker)) return true;  // any client may ask it
  if (view.config.is_consumer(breach.broker) &&
      std::ranges::contains(view.config.members_with(breach.broker), gap.broker))
    return true;
  return invariant.kind == InvariantKind::liveness && breach.has_partition &&
         history_of(view, breach.partition).assignment.replicas.contains(gap.broker);
}

// Deposed leaders and their readers may still see the lost records. The current leader's log is protected again.
bool concerns_current_log(const View& view, const Invariant& invariant, const Breach& breach) {
  if (invariant.name == "committed-reads")
    return breach.broker == current_leader(view, breach.partition) && breach.lacking == kNoNode;
  return invariant.name == "leader-complete" || invariant.name == "no-committed-rewrite";
}

bool suspends(const View& view, const OpenGap& gap, InvariantId id, const Breach& breach) {
  if (!row_of(id).relies_on.overlaps(row_of(gap.what.gap).damages)) return false;
  if (breach.cause) return gap.what.gap == *breach.cause;
  const Invariant& invariant = row_of(id);
  if (!is_in_scope(view, gap.what, invariant, breach)) return false;
  if (gap.has_done_its_harm && concerns_current_log(view, invariant, breach)) return false;
  if (!gap.until) return true;
  if (gap.last_seen) return breach.since && breach.since->us <= gap.until->us;
  const Instant began = breach.since.value_or(view.history.writes.moment.now);
  return invariant.kind == InvariantKind::liveness && gap.until->us + invariant.settles(view.config).us > began.us;
}

bool try_to_close(History& history, const View& view, OpenGap& gap, std::vector<RecordLost>& lost) {
  if (gap.until || gap.last_seen || !is_healthy_again(view, gap)) return false;
  if (loses_records(gap)) accept_losses(history, view, gap.what.partition, lost);
  if (row_of(gap.what.gap).scope == GapScope::replica) {
    replica_of(history.partitions[index(gap.what.partition)], gap.what.broker).lost_end = 0;
  }
  gap.until = history.writes.moment.now;
  return true;
}

OpenGap& add_opening(History& history, const GapOpened& gap) {
  GapHistory& known = history.gaps;
  const auto number = static_cast<std::uint32_t>(known.all.size());
  known.open.push_back(number);
  openings_around(history, gap).push_back(number);
  known.news.emplace_back(gap);
  OpenGap& opened = known.all.emplace_back();
  opened.what = gap;
  opened.since = history.writes.moment.now;
  return opened;
}

// Null: it is not open.
template <typename AnyHistory>
auto* opening_of(AnyHistory& history, const GapOpened& gap) {
  const GapNumbers& numbers = openings_around(history, gap);
  const auto* found = std::ranges::find_if(numbers, [&](std::uint32_t number) {
    const OpenGap& known = history.gaps.all[number];
    return !known.until && known.what.gap == gap.gap && known.what.broker == gap.broker;
  });
  return found == numbers.end() ? nullptr : &history.gaps.all[*found];
}

}  // namespace

const OpenGap* find_open_gap(const History& history, const GapOpened& gap) { return opening_of(history, gap); }

void open_reported_gap(History& history, const View& view, const GapOpened& gap) {
  if (!applies_in(row_of(gap.gap).modes, view.config.is_kraft())) return;
  OpenGap* known = opening_of(history, gap);
  if (row_of(gap.gap).reason != LossReason::none && losing_gap(history, gap.partition) == nullptr)
    history.partitions[index(gap.partition)].is_damaged |= has_unwritten_record(view, gap.partition);
  OpenGap& open = known != nullptr ? *known : add_opening(history, gap);
  open.healthy_since.reset();
  open.last_seen.reset();
  open.has_done_its_harm = false;
  if (gap.has_partition) open.leader_epoch = history_of(view, gap.partition).stored.leader_epoch;
}

void open_gap(History& history, const View& view, const GapOpened& gap) {
  if (has_gap(view.rules, gap.gap)) open_reported_gap(history, view, gap);
}

void open_standstill(History& history, const View& view, const GapOpened& gap) {
  if (!has_gap(view.rules, gap.gap) || !applies_in(row_of(gap.gap).modes, view.config.is_kraft())) return;
  OpenGap* known = opening_of(history, gap);
  if (known == nullptr) {
    add_opening(history, gap).last_seen = history.writes.moment.now;
  } else if (known->last_seen) {
    known->last_seen = history.writes.moment.now;
  }
}

void close_past_standstills(History& history) {
  for (const std::uint32_t number : history.gaps.open) {
    OpenGap& gap = history.gaps.all[number];
    if (gap.last_seen && gap.last_seen != history.writes.moment.now) gap.until = gap.last_seen;
  }
}

bool is_of_last_election(const History& history, const OpenGap& gap) {
  return row_of(gap.what.gap).election_rank &&
         gap.leader_epoch >= history.partitions[index(gap.what.partition)].elected_in;
}

OpenGap* losing_gap(History& history, PartitionId p, bool are_committed) {
  const auto rank_of = [&](const OpenGap& gap) {
    constexpr int kLast = std::numeric_limits<int>::max() - 3;
    if (gap.has_done_its_harm && are_committed) return kLast + 3;
    if (!row_of(gap.what.gap).fixed_by.empty()) return kLast + (gap.what.gap == GapId::unfenced_fetch ? 2 : 1);
    return is_of_last_election(history, gap) ? row_of(gap.what.gap).election_rank.value_or(kLast) : kLast;
  };
  OpenGap* chosen = nullptr;
  for (const std::uint32_t number : history.partitions[index(p)].gaps) {
    OpenGap& gap = history.gaps.all[number];
    if (loses_records(gap) && (chosen == nullptr || rank_of(gap) < rank_of(*chosen))) chosen = &gap;
  }
  return chosen;
}

void limit_gaps_of_election(History& history, PartitionId p) {
  for (const std::uint32_t number : history.partitions[index(p)].gaps) {
    OpenGap& gap = history.gaps.all[number];
    // A reused epoch leaves two logs that no follower can tell apart, and either may win later.
    if (row_of(gap.what.gap).election_rank && gap.what.gap != GapId::reused_epoch) gap.has_done_its_harm = true;
  }
}

bool defines_committed(const View& view, PartitionId p, NodeId broker) {
  if (current_leader(view, p) != broker) return false;
  const auto is_losing = [&](std::uint32_t number) { return loses_records(view.history.gaps.all[number]); };
  return !has_any(history_of(view, p).gaps, is_losing) || is_known_to_cluster(view, broker);
}

const OpenGap* suspend(History& history, const View& view, InvariantId invariant, const Breach& breach) {
  OpenGap* gap = nullptr;
  // The newest opening counts, because a loss names only the row of its gap. A bug that Kafka has fixed is blamed only
  // if no other gap applies, and then the oldest one, from which the others may follow. gap-unfenced-fetch opens in
  // many elections, so it comes last.
  const auto choose_among = [&](const GapNumbers& numbers) {
    for (std::size_t i = numbers.size(); i-- > 0 && (gap == nullptr || !row_of(gap->what.gap).fixed_by.empty());) {
      OpenGap& older = history.gaps.all[numbers[i]];
      if ((gap == nullptr || older.what.gap != GapId::unfenced_fetch) && suspends(view, older, invariant, breach))
        gap = &older;
    }
  };
  if (breach.has_partition) choose_among(history.partitions[index(breach.partition)].gaps);
  choose_among(history.gaps.without_partition);
  if (gap == nullptr || contains(gap->suspended, static_cast<std::size_t>(invariant))) return gap;
  gap->suspended |= RowSet{1} << static_cast<std::size_t>(invariant);
  const GapOpened& what = gap->what;
  history.gaps.news.emplace_back(
      InvariantSuspended{invariant, what.gap, what.broker, what.has_partition, what.partition});
  return gap;
}

bool close_gaps_of(History& history, const View& view, PartitionId p, std::vector<RecordLost>& lost) {
  bool has_closed = false;
  for (const std::uint32_t number : history.partitions[index(p)].gaps) {
    has_closed |= try_to_close(history, view, history.gaps.all[number], lost);
  }
  return has_closed;
}

bool close_gaps(History& history, const View& view, std::vector<RecordLost>& lost) {
  GapHistory& known = history.gaps;
  bool has_closed = false;
  for (const std::uint32_t number : known.open) has_closed |= try_to_close(history, view, known.all[number], lost);
  std::erase_if(known.open, [&](std::uint32_t number) { return known.all[number].until.has_value(); });
  return has_closed;
}

}  // namespace model
