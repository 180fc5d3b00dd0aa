#include "model/invariants/history/quorum_history.h"

#include <algorithm>
#include <tuple>

#include "model/invariants/view.h"

namespace model {
namespace {

std::uint64_t content_of(const MetadataBatch& batch) { return batch.records.content(); }

MetadataPlace place_of(const MetadataLog& log, std::size_t at) {
  const MetadataBatch& batch = log.batches[at];
  LeaderEpoch before = 0;
  if (at > 0) {
    before = log.batches[at - 1].epoch;
  } else if (!log.snapshots.empty()) {
    for (const Snapshot& snapshot : log.snapshots) {
      if (snapshot.id.offset == batch.base_offset) before = snapshot.id.epoch;
    }
  }
  return {batch.epoch, batch.base_offset, batch.end(), before, content_of(batch)};
}

// A lambda, so that a binary search inlines it.
constexpr auto comes_before = [](const MetadataPlace& a, const MetadataPlace& b) {
  return std::tie(a.epoch, a.base_offset) < std::tie(b.epoch, b.base_offset);
};

// The first member that appends a batch decides its place. What other members append is compared with that.
void note_appended(QuorumHistory& history, const View& view, NodeId teller, const MetadataAppended& told) {
  const RaftDisk* disk = raft_disk_at(view, teller);
  if (disk == nullptr) return;
  const MetadataLog& log = disk->log;
  for (std::size_t i = first_batch_at(log, told.base_offset); i < log.batches.size(); ++i) {
    if (log.batches[i].base_offset >= told.base_offset + told.count) break;
    const MetadataPlace place = place_of(log, i);
    const auto at = std::lower_bound(history.appended.begin(), history.appended.end(), place, comes_before);
    if (at != history.appended.end() && !comes_before(place, *at)) continue;
    history.appended.insert(at, place);
  }
}

void commit(QuorumHistory& history, const View& view, NodeId teller, Offset high_watermark) {
  const RaftDisk* disk = raft_disk_at(view, teller);
  if (disk == nullptr) return;
  const MetadataLog& log = disk->log;
  for (std::size_t i = first_batch_at(log, committed_end(history)); i < log.batches.size(); ++i) {
    const MetadataBatch& batch = log.batches[i];
    if (batch.end() > high_watermark || batch.base_offset != committed_end(history)) break;
    history.committed.push_back(place_of(log, i));
    Offset offset = batch.base_offset;
    for (const MetadataRecord& record : batch.records) {
      if (!std::holds_alternative<NoOpRecord>(record)) {
        history.idle_since = batch.end();
        history.changed_at = view.history.writes.moment.now;
      }
      if (const auto* changed = std::get_if<VotersRecord>(&record)) history.voter_keys = changed->voters;
      if (!replay(history.image, record, offset++)) continue;  // its process ends: QuorumFailed says so
    }
    history.images.push_back({batch.end(), hash_of(history.image)});
  }
}

void note_leader(QuorumHistory& history, LeaderEpoch epoch, NodeId leader) {
  if (leader == kNoNode || epoch < 0) return;
  const auto at = static_cast<std::size_t>(epoch);
  if (history.leader_of_epoch.size() <= at) history.leader_of_epoch.resize(at + 1, kNoNode);
  if (history.leader_of_epoch[at] == kNoNode) history.leader_of_epoch[at] = leader;
}

void note_vote(MemberHistory& member, LeaderEpoch epoch, ReplicaKey candidate) {
  if (epoch <= member.voted_in) return;
  member.voted_in = epoch;
  member.voted = candidate;
}

// A member with another disk is another voter: the votes of the one before do not bind it.
MemberHistory& member_of(QuorumHistory& history, const View& view, NodeId node) {
  MemberHistory& member = history.members[static_cast<std::size_t>(node)];
  const RaftDisk* disk = raft_disk_at(view, node);
  if (disk == nullptr || disk->directory == member.directory) return member;
  const Incarnation lost_with = member.lost_with;
  member = {};
  member.lost_with = lost_with;
  member.directory = disk->directory;
  return member;
}

// The member has changed its role or its process.
void forget_contentment(QuorumHistory& history, NodeId id) {
  history.members[static_cast<std::size_t>(id)].content_voters.clear();
  for (const NodeId voter : history.voters) history.members[static_cast<std::size_t>(voter)].content_voters.remove(id);
}

Replicas content_voters(const QuorumHistory& history, const View& view, LeaderEpoch epoch) {
  Replicas content;
  for (const NodeId voter : history.voters) {
    const RaftMemory* raft = raft_at(view, voter);
    if (raft == nullptr || raft->epoch != epoch) continue;
    const auto* follower = std::get_if<Follower>(&raft->state);
    if (is_leader(*raft) || (follower != nullptr && follower->has_fetched)) content.push_back(voter);
  }
  return content;
}

void note_role(QuorumHistory& history, const View& view, NodeId teller, const QuorumRoleChanged& told) {
  MemberHistory& member = member_of(history, view, teller);
  member.epoch = std::max(member.epoch, told.epoch);
  if (told.voted != kNoNode) note_vote(member, told.epoch, {told.voted, 0});
  note_leader(history, told.epoch, told.leader);
  forget_contentment(history, teller);
  if (told.role == QuorumRole::prospective && history.voters.contains(teller))
    member.content_voters = content_voters(history, view, told.epoch);
  if (told.role == QuorumRole::leader) history.highest_led = std::max(history.highest_led, told.epoch);
}

void note_high_watermark(QuorumHistory& history, const View& view, NodeId teller,
                         const MetadataHighWatermarkMoved& told) {
  MemberHistory& member = member_of(history, view, teller);
  member.high_watermark = std::max(member.high_watermark, told.to);
  if (told.as_leader) commit(history, view, teller, told.to);
}

}  // namespace

QuorumHistory make_quorum_history(const ClusterConfig& config) {
  QuorumHistory history;
  history.voters = config.voters;
  if (!config.is_kraft()) return history;
  history.members.resize(config.node_count());
  history.image = empty_image(config);
  return history;
}

void observe_quorum(QuorumHistory& history, const View& view, const Told& told) {
  if (const auto* role = std::get_if<QuorumRoleChanged>(&told.fact)) {
    note_role(history, view, told.teller, *role);
  } else if (const auto* vote = std::get_if<VoteAnswered>(&told.fact)) {
    MemberHistory& member = member_of(history, view, told.teller);
    if (vote->granted && !vote->pre_vote) note_vote(member, vote->epoch, {vote->candidate, 0});
  } else if (const auto* appended = std::get_if<MetadataAppended>(&told.fact)) {
    note_appended(history, view, told.teller, *appended);
  } else if (const auto* moved = std::get_if<MetadataHighWatermarkMoved>(&told.fact)) {
    note_high_watermark(history, view, told.teller, *moved);
  } else if (const auto* changed = std::get_if<VotersChanged>(&told.fact)) {
    for (const NodeId former : without(history.voters, changed->voters)) forget_contentment(history, former);
    history.voters = changed->voters;
  } else if (const auto* claimed = std::get_if<BelievesController>(&told.fact)) {
    history.claimed.push_back(claimed->epoch);
  } else if (std::holds_alternative<LogLost>(told.fact)) {
    // The incarnation with which the process that ended with its machine had registered (model/broker/kraft.cpp).
    const Incarnation processes = raft_disk_at(view, told.teller)->processes;
    member_of(history, view, told.teller).lost_with = processes << 8U | static_cast<std::uint32_t>(told.teller);
  }
}

void observe_member_start(QuorumHistory& history, NodeId node) {
  const auto at = static_cast<std::size_t>(node);
  if (at >= history.members.size()) return;
  history.members[at].high_watermark = kUnknownOffset;
  forget_contentment(history, node);
}

Incarnation incarnation_of(const View& view, NodeId teller, const BrokerRegistered& registered) {
  const RaftDisk* disk = raft_disk_at(view, teller);
  if (disk == nullptr) return 0;
  const std::size_t at = first_batch_at(disk->log, registered.zxid);
  if (at >= disk->log.batches.size() || disk->log.batches[at].base_offset > registered.zxid) return 0;
  const MetadataBatch& batch = disk->log.batches[at];
  const auto* record =
      std::get_if<RegisterBrokerRecord>(&batch.records[static_cast<std::size_t>(registered.zxid - batch.base_offset)]);
  return record == nullptr ? 0 : record->incarnation;
}

bool has_lost_since_registration(const View& view, NodeId broker) {
  const auto at = static_cast<std::size_t>(broker);
  return view.history.brokers[at].incarnation <= view.history.quorum.members[at].lost_with;
}

const MetadataPlace* find_appended(const QuorumHistory& history, LeaderEpoch epoch, Offset base_offset) {
  MetadataPlace wanted;
  wanted.epoch = epoch;
  wanted.base_offset = base_offset;
  const auto at = std::lower_bound(history.appended.begin(), history.appended.end(), wanted, comes_before);
  return at != history.appended.end() && !comes_before(wanted, *at) ? &*at : nullptr;
}

const MetadataPlace* find_committed(const QuorumHistory& history, Offset base_offset) {
  const auto at = std::lower_bound(history.committed.begin(), history.committed.end(), base_offset,
                                   [](const MetadataPlace& a, Offset offset) { return a.base_offset < offset; });
  return at != history.committed.end() && at->base_offset == base_offset ? &*at : nullptr;
}

}  // namespace model
