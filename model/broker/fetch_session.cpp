// The leader's side of incremental fetch sessions (KIP-227, server/FetchSession). Most partitions of a large cluster
// are idle. A fetch of such a partition only tells the leader that its follower is still caught up, and one time in the
// session can say that for all of them. So an idle partition rests, and costs nothing until it changes.
//
// A session changes what messages name, and never what happens. So all versions have sessions, and a run without them
// has the same fingerprint. Kafka's cache of sessions and its evictions are left out. Kafka also closes a follower's
// old session at its next full fetch, and then refuses a delayed fetch of that session. Here that fetch still counts.
#include "model/broker/broker.h"

namespace model {
namespace {

void wake_all(Broker& broker, Served& served) {
  const auto remote_of = [&](PartitionId p) { return find_remote(broker.partition(p), served.via.client); };
  served.session.rested.visit(
      [&](PartitionId p) {
        const Remote* remote = remote_of(p);
        return remote != nullptr && remote->rest && remote->rest->slot == slot_of(broker, served);
      },
      [&](PartitionId p) { wake_follower(broker, p, *remote_of(p)); });
}

// The same fetch would get the same answer again, and change only the times of the Remote.
bool is_idle(const Partition& partition, const Remote& remote, Offset end, const FetchPartition& asked,
             const FetchData& data) {
  if (data.error != ErrorCode::none || data.diverging.epoch != kNoEpoch) return false;
  if (asked.current_leader_epoch != kNoEpoch && asked.current_leader_epoch != partition.leader_epoch) return false;
  if (asked.fetch_offset != end || remote.log_end != end || data.high_watermark != end) return false;
  return partition.pending == PendingIsr::none && partition.isr.contains(remote.replica);
}

}  // namespace

FetchRequest with_woken(Broker& broker, Served& served, const FetchRequest& request, bool anew) {
  if (anew) wake_all(broker, served);
  FetchRequest whole = request;
  for (const FetchPartition& woken : served.session.woken) whole.partitions.push_back(woken);
  merge_partitions(whole.partitions, request.partitions.size());
  return whole;
}

void let_rest(Broker& broker, Served& served, const FetchRequest& request, FetchResponse& response) {
  for (std::size_t i = 0; i < request.partitions.size(); ++i) {
    const FetchPartition& asked = request.partitions[i];
    Partition& partition = broker.partition(asked.partition);
    Remote* remote = find_remote(partition, request.replica);
    // Another connection of the same follower may have had the last word.
    if (remote == nullptr || remote->rest || remote->broker_epoch != request.replica_epoch) continue;
    if (!is_idle(partition, *remote, broker.log(asked.partition).end(), asked, response.partitions[i])) continue;
    remote->rest =
        Rest{slot_of(broker, served), served.session.fetches, asked.current_leader_epoch, asked.last_fetched_epoch};
    served.session.rested.add(asked.partition);
    response.partitions[i].rests = true;
  }
}

void note_resting_fetches(const Broker& broker, Remote& remote) {
  if (!remote.rest) return;
  const FetchSession& session = broker.memory.served[remote.rest->slot].session;
  if (remote.rest->fetches == session.fetches) return;
  remote.last_fetch = remote.last_caught_up = session.last_fetch;
  remote.last_fetch_leader_end = std::max(remote.last_fetch_leader_end, remote.log_end);
}

[[gnu::noinline]] void wake_follower(Broker& broker, PartitionId p, Remote& remote) {
  note_resting_fetches(broker, remote);
  const Rest rest = *std::exchange(remote.rest, std::nullopt);
  const auto add_to = [&](auto& partitions) {
    const std::size_t before = partitions.size();
    partitions.push_back({p, rest.current_leader_epoch, rest.last_fetched_epoch, remote.log_end});
    merge_partitions(partitions, before);
  };
  Served& served = broker.memory.served[rest.slot];
  if (auto* parked = std::get_if<ParkedFetch>(&served.parked)) return add_to(parked->request.partitions);
  add_to(served.session.woken);
}

void end_fetch_session(Broker& broker, Served& served) {
  wake_all(broker, served);
  served.session = {};
}

}  // namespace model
