// What a consumer group achieves once the faults are over: each partition has one reader, the rebalances end, and the
// commits follow the reads.
#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "model/client/libraries.h"
#include "model/invariants/liveness.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

template <typename TimeOf>
Duration longest_of_members(const ClusterConfig& config, TimeOf time_of) {
  Duration most;
  for (const ConsumerConfig& consumer : config.consumers) {
    if (is_checked_member(config, consumer)) most = std::max(most, time_of(consumer));
  }
  return most;
}

// The last new member can extend the initial delay by a second period. The others learn of a rebalance, or of another
// coordinator, with their next heartbeat.
Duration group_rebalance_time(const ClusterConfig& config) {
  return longest_of_members(config, [&](const ConsumerConfig& member) {
    return longest(config, &BrokerSettings::group_initial_rebalance_delay) * 2 + member.heartbeat_interval * 2 +
           read_time(config, member);
  });
}

// A JoinGroup that a fault has left without an answer ends 5 s after max.poll.interval.ms. The next rebalance may then
// wait for the session of a member that is gone.
Duration group_rebalance_time_after_faults(const ClusterConfig& config) {
  const Duration usual = group_rebalance_time(config);
  if (usual.us == 0) return usual;
  return usual + read_time_after_faults(config) + longest_of_members(config, [](const ConsumerConfig& member) {
           return member.subscribes ? member.max_poll_interval + seconds(5) + member.session_timeout : Duration{};
         });
}

const ConsumerMemory& member_memory(const View& view, NodeId id) {
  return std::get<Consumer>(view.nodes[static_cast<std::size_t>(id)]).memory;
}

// Whether the consumer runs, and has had a coordinator that can write and no reason to rebalance for `calm`.
bool is_undisturbed_member(const View& view, NodeId id, Duration calm) {
  const ConsumerConfig& config = view.config.consumer(id);
  const ConsumerMemory& memory = member_memory(view, id);
  const std::optional<Instant>& able = view.history.writes.partitions[index(config.offsets_partition())].able_since;
  if (!memory.started || memory.failed || !able || current_leader(view, config.offsets_partition()) == kNoNode ||
      !history_of(view, view.config.partition_of(config.topic, 0)).created)
    return false;
  return calm.us == 0 ||
         std::max(able->us, view.history.groups.changed.us) + calm.us <= view.history.writes.moment.now.us;
}

// The gaps that can stop a group are those of its partition of __consumer_offsets.
bool broken_for_member(const View& view, NodeId id, Breach& breach, const std::string& what) {
  breach = {id, true, view.config.consumer(id).offsets_partition(), what};
  return false;
}

// --- group-settles --------------------------------------------------------------------------------

bool waits_for_group(const View& view, NodeId id) {
  const ConsumerMemory& memory = member_memory(view, id);
  return memory.group.needs_offsets ||
         (view.config.consumer(id).subscribes && memory.member.stage != MemberStage::stable);
}

bool has_one_reader_each(const View& view, Duration calm, Breach& breach) {
  std::map<std::pair<GroupId, PartitionId>, int> owners;
  std::map<std::pair<GroupId, TopicId>, NodeId> subscribers;
  for (const auto& [id, member] : view.history.groups.members) {
    if (!is_undisturbed_member(view, id, calm)) continue;
    if (waits_for_group(view, id))
      return broken_for_member(view, id, breach, name_of(view, id) + " still waits for its assignment or its offsets");
    subscribers.try_emplace({view.config.group_of(id), view.config.consumer(id).topic}, id);
    for (const auto& owned : member.owned) ++owners[{view.config.group_of(id), owned.first}];
  }
  for (const auto& [subscription, id] : subscribers) {
    const auto [group, topic] = subscription;
    for (std::int32_t number = 0; number < std::ssize(view.config.topics[index(topic)].assignment); ++number) {
      const PartitionId p = view.config.partition_of(topic, number);
      const int count = owners[{group, p}];
      if (count == 1) continue;
      return broken_for_member(view, id, breach,
                               number_text(count) + " running members of the group of " + name_of(view, id) + " own " +
                                   view.config.name_of(p));
    }
  }
  return true;
}

bool groups_settle(const View& view, Breach& breach) {
  return has_one_reader_each(view, group_rebalance_time(view.config), breach);
}

bool have_groups_settled(const View& view) {
  Breach unused;
  return has_one_reader_each(view, {}, unused);
}

bool rebalance_has_reason(const View& view, const Told& told, Breach& breach) {
  const Moment& moment = view.history.writes.moment;
  if (!view.history.groups.members.contains(told.teller) || !moment.quiet_since || !copies_at_once(view)) return true;
  const Duration settles = group_rebalance_time_after_faults(view.config) + moment.client_detours;
  if (!Clock(moment.now).has_elapsed(*moment.quiet_since, settles) ||
      !is_undisturbed_member(view, told.teller, group_rebalance_time(view.config)))
    return true;
  // A group that assigns by rack rebalances whenever its leader next refreshes the metadata (KIP-881).
  const bool is_lost = std::get<PartitionsRevoked>(told.fact).lost;
  const auto has_rack = [](const ConsumerConfig& one) { return !one.client_rack.empty(); };
  if (!is_lost && *moment.quiet_since != kNever && has_any(view.config.consumers, has_rack)) return true;
  return broken_for_member(view, told.teller, breach,
                           name_of(view, told.teller) + " loses its partitions at " +
                               number_text(moment.now.us / 1'000'000) + " s, although no member has come or gone");
}

// --- commits-progress -----------------------------------------------------------------------------

// Whether the commits are at most `slack` later than auto.commit.interval.ms says.
bool commits_in_time(const View& view, Duration slack, Duration calm, Breach& breach) {
  const Clock clock(view.history.writes.moment.now);
  std::map<GroupId, GroupOffsets> stored;
  for (const auto& [id, member] : view.history.groups.members) {
    const ConsumerConfig& config = view.config.consumer(id);
    const Duration interval = config.enable_auto_commit ? config.auto_commit_interval : Duration{};
    const bool never_commits =
        config.enable_auto_commit && interval.us == 0 && library_rules(config.library).zero_interval_stops_commits;
    if (never_commits || !is_undisturbed_member(view, id, calm)) continue;
    const GroupId group = view.config.group_of(id);
    const PartitionId offsets = config.offsets_partition();
    if (!stored.contains(group))
      stored[group] = stored_offsets(log_at(view, offsets, current_leader(view, offsets)), group, kNoBound);
    for (const auto& [p, owned] : member.owned) {
      const ReaderProgress& progress = progress_of(view.history.readers, view.config, id, p);
      if (progress.last_epoch == kNoEpoch || !clock.has_elapsed(owned.unchanged_since, interval + slack)) continue;
      // Only automatic commits are repeated, and so replace a commit that the log has lost or that came late.
      const Offset commit = config.enable_auto_commit ? stored[group][p] : owned.committed;
      if (commit >= progress.next) continue;
      return broken_for_member(view, id, breach,
                               name_of(view, id) + " has read " + view.config.name_of(p) + " up to offset " +
                                   offset_text(progress.next) + ", but its group's commit stays behind");
    }
  }
  return true;
}

Duration longest_commit_interval(const ClusterConfig& config) {
  return longest_of_members(config, [](const ConsumerConfig& member) { return member.auto_commit_interval; });
}
Duration group_commit_time(const ClusterConfig& config) {
  return group_rebalance_time(config) + longest_commit_interval(config);
}
Duration group_commit_time_after_faults(const ClusterConfig& config) {
  return group_rebalance_time_after_faults(config) + longest_commit_interval(config);
}

bool commits_make_progress(const View& view, Breach& breach) {
  return commits_in_time(view, longest_read_time(view.config), group_commit_time(view.config), breach);
}

bool are_commits_current(const View& view) {
  Breach unused;
  return commits_in_time(view, seconds(1), {}, unused);
}

bool has_working_member(const View& view) {
  const auto works = [&](const auto& member) { return is_undisturbed_member(view, member.first, {}); };
  return copies_at_once(view) && std::ranges::any_of(view.history.groups.members, works);
}

constexpr std::string_view kGroupIsQuiet =
    "a consumer's group has a coordinator, and the faults have been over for long enough";
constexpr Properties kWayToCoordinator{Property::controller, Property::node_view, Property::isr_changes,
                                       Property::replication, Property::read_path};

const std::array kGroupProgressRows{
    Invariant{
        .name = "group-settles",
        .statement = "Each partition of a group gets exactly one running owner, and the rebalances end.",
        .precondition = kGroupIsQuiet,
        .kind = InvariantKind::liveness,
        .facts = facts_of<PartitionsRevoked>(),
        .allows = rebalance_has_reason,
        .holds_everywhere = groups_settle,
        .settles = group_rebalance_time_after_faults,
        .settles_without_fault = group_rebalance_time,
        .was_tested = has_working_member,
        .is_reached = have_groups_settled,
        .waits_for_clients = true,
        .broken_by = "member-ignores-expulsion",
        .relies_on = kWayToCoordinator,
    },
    Invariant{
        .name = "commits-progress",
        .statement = "A group's stored commit follows its reads within auto.commit.interval.ms and some seconds.",
        .precondition = kGroupIsQuiet,
        .kind = InvariantKind::liveness,
        .holds_everywhere = commits_make_progress,
        .settles = group_commit_time_after_faults,
        .settles_without_fault = group_commit_time,
        .was_tested = has_working_member,
        .is_reached = are_commits_current,
        .waits_for_clients = true,
        .broken_by = "member-stops-committing",
        .relies_on = kWayToCoordinator,
    },
};

}  // namespace

std::span<const Invariant> group_progress_rows() { return kGroupProgressRows; }

}  // namespace model
