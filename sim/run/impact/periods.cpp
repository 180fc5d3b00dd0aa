#include "sim/run/impact/periods.h"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "model/base/stable_sort.h"

namespace sim {
namespace {

using PeriodGroup = std::vector<Harmed>;

model::Duration length_of_group(std::span<const Harmed> group) { return end_of_group(group) - group.front().from; }

std::vector<PeriodGroup> overlapping(PeriodGroup all) {
  model::stable_sort(all, {}, [](const Harmed& one) { return std::tuple(one.kind, one.node, one.from); });
  std::vector<PeriodGroup> groups;
  Time until;
  for (const Harmed& next : all) {
    const bool joins = !groups.empty() && groups.back().front().kind == next.kind &&
                       groups.back().front().node == next.node &&
                       next.from <= until + (counts_records(next.kind) ? kLate : model::Duration{});
    if (!joins) groups.emplace_back();
    until = joins ? std::max(until, next.until) : next.until;
    groups.back().push_back(next);
  }
  return groups;
}

// Returns the parts of the periods that lie between the two times. Those of one partition that overlap are joined.
PeriodGroup clipped(const PeriodGroup& group, Time from, Time until) {
  PeriodGroup parts;
  std::map<model::PartitionId, std::size_t> latest;
  for (Harmed part : group) {
    if (part.until <= from || part.from >= until) continue;
    part.ended = part.ended || part.until > until;
    for (Time* time : {&part.from, &part.until, &part.stall_from, &part.stall_until})
      *time = std::clamp(*time, from, until);
    const auto known = latest.find(part.partition);
    if (known != latest.end() && part.from <= parts[known->second].until) {
      parts[known->second].extend(part);
    } else {
      latest[part.partition] = parts.size();
      parts.push_back(part);
    }
  }
  return parts;
}

// Returns the times at which a group is divided, with its beginning and its end.
std::vector<Time> boundaries_of(const PeriodGroup& group) {
  PeriodGroup blocked;
  model::Duration usual_wait = kLate;
  for (const Harmed& one : group) {
    if (one.is_blocked) blocked.push_back(one);
    if (!one.is_blocked) usual_wait = std::max(usual_wait, one.longest_wait);
  }
  const Time end = end_of_group(group);
  std::vector<Time> boundaries{group.front().from};
  for (const PeriodGroup& stop : overlapping(blocked)) {
    if (std::ranges::max(stop, {}, &Harmed::stall).stall() < usual_wait * 3) continue;
    // A short time before or after the stop belongs to the stop.
    const model::Duration margin = std::max(kLate * 2, length_of_group(stop) / 20);
    for (const Time edge : {stop.front().from, end_of_group(stop)}) {
      if (edge - boundaries.back() > margin && end - edge > margin) boundaries.push_back(edge);
    }
  }
  boundaries.push_back(end);
  return boundaries;
}

bool keeps_growing(const std::vector<std::int64_t>& lags, std::size_t first) {
  if (first + 3 > lags.size()) return false;
  std::array<std::int64_t, 3> peaks{};
  for (std::size_t i = first; i < lags.size(); ++i) {
    std::int64_t& peak = peaks[3 * (i - first) / (lags.size() - first)];
    peak = std::max(peak, lags[i]);
  }
  return 10 * peaks[1] > 11 * peaks[0] && 10 * peaks[2] > 11 * peaks[1];
}

}  // namespace

Time end_of_group(std::span<const Harmed> group) { return std::ranges::max(group, {}, &Harmed::until).until; }

bool is_stall(std::span<const Harmed> group) {
  return is_stall(std::ranges::max(group, {}, &Harmed::stall).stall(), length_of_group(group));
}

bool has_growing_lag(std::span<const Harmed> group, const Evidence& evidence, model::Duration step) {
  const Harmed& first = group.front();
  return first.kind == EpisodeKind::reads_slow && !std::ranges::all_of(group, &Harmed::ended) &&
         keeps_growing(evidence.of(first.node).lags, static_cast<std::size_t>(first.from.us / step.us));
}

bool follows_client_start(const model::ClusterConfig& config, const Evidence& evidence, Time from, Time until) {
  // A real writer becomes known only after it has connected.
  if (config.has_application() && until <= Time{0} + kWarmUp) return true;
  return std::ranges::any_of(std::span(evidence.nodes).first(config.machine_count()), [&](const NodeEvents& client) {
    return std::ranges::any_of(client.starts, [&](Time start) { return start <= from && until <= start + kWarmUp; });
  });
}

std::vector<std::vector<Harmed>> grouped_periods(std::vector<Harmed> all) {
  std::vector<PeriodGroup> groups;
  for (PeriodGroup& group : overlapping(std::move(all))) {
    if (counts_records(group.front().kind)) {
      groups.push_back(std::move(group));
      continue;
    }
    const std::vector<Time> boundaries = boundaries_of(group);
    for (std::size_t i = 1; i < boundaries.size(); ++i)
      groups.push_back(clipped(group, boundaries[i - 1], boundaries[i]));
  }
  return groups;
}

}  // namespace sim
