// Snapshots of the metadata log (KIP-630).
#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/append_records.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_snapshots_test {

using namespace model;
using sim::test::append_records;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

void take_snapshot(SteppedMember& member, Offset end) {
  MetadataImage image;
  image.offset = end;
  member.with([&](const Context& context, Raft raft) { return make_snapshot(context, raft, image), 0; });
}

}  // namespace

TEST_CASE("a snapshot is named by its end and the epoch of the last record in it, and is made once") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum[1].start();
  append_records(quorum[1], 4);
  REQUIRE(quorum[1].memory().high_watermark == 5);
  take_snapshot(quorum[1], 5);
  CHECK(quorum[1].told<MetadataSnapshot>().offset == 5);
  REQUIRE(quorum[1].disk().log.snapshots.size() == 1);
  CHECK(quorum[1].disk().log.snapshots[0].id == OffsetAndEpoch{1, 5});
  take_snapshot(quorum[1], 5);
  take_snapshot(quorum[1], 1);
  CHECK(quorum[1].disk().log.snapshots.size() == 1);
}

TEST_CASE("retention deletes the oldest snapshots, and the log before the next") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum.config.quorum.metadata_max_retention_bytes = 300;
  quorum[1].start();
  append_records(quorum[1], 4);
  take_snapshot(quorum[1], 5);
  quorum[1].fire(TimerKind::quorum_clean);
  CHECK(quorum[1].disk().log.start == 0);  // the only one stays, and its log
  append_records(quorum[1], 4);
  take_snapshot(quorum[1], 9);
  quorum.config.quorum.metadata_max_retention_bytes = 900;
  quorum[1].fire(TimerKind::quorum_clean);
  CHECK(quorum[1].disk().log.start == 0);
  quorum.config.quorum.metadata_max_retention_bytes = 899;
  quorum[1].fire(TimerKind::quorum_clean);
  CHECK(quorum[1].disk().log.start == 9);
  CHECK(quorum[1].disk().log.end() == 9);
  REQUIRE(quorum[1].disk().log.snapshots.size() == 1);
  CHECK(quorum[1].disk().log.snapshots[0].id.offset == 9);
}

TEST_CASE("a follower without a log is given the snapshot and goes on from its end") {
  SteppedQuorum quorum(3, rules_with(false));
  for (const std::int32_t number : {1, 2}) quorum[number].start();
  quorum.cut_off = {quorum.id(3)};
  for (const std::int32_t number : {1, 2}) quorum.carry(quorum[number]);
  quorum.settle();
  quorum.elect(1);
  append_records(quorum[1], 4);
  quorum.carry(quorum[1]);
  quorum.settle();
  REQUIRE(quorum[1].memory().high_watermark == 5);
  take_snapshot(quorum[1], 5);
  append_records(quorum[1], 2);
  quorum.cut_off = {};
  quorum[3].start();
  quorum.carry(quorum[3]);
  quorum.settle();
  const MetadataLog& log = quorum[3].disk().log;
  CHECK(log.start == 5);
  CHECK(log.end() == 7);
  CHECK(log.snapshots.size() == 1);
  CHECK(quorum[3].memory().high_watermark >= 5);
  RaftListener listener;
  const Snapshot* loaded = snapshot_to_load(quorum[3].raft(), listener);
  REQUIRE(loaded != nullptr);
  CHECK(loaded->id.offset == 5);
}

TEST_CASE("a snapshot that the leader has no more sends its fetcher back to fetching") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum[2].disk().election = {2, quorum.id(1), {}};
  quorum[2].start();
  const ConnectionId via = quorum[2].effects().connects.front();
  quorum[2].open(via);
  QuorumFetchResponse fetched;
  fetched.leader = quorum.id(1);
  fetched.epoch = 2;
  fetched.snapshot = OffsetAndEpoch{1, 5};
  quorum[2].receive(via, fetched);
  CHECK(quorum[2].sent<FetchSnapshotRequest>().id == OffsetAndEpoch{1, 5});
  FetchSnapshotResponse missing;
  missing.leader = quorum.id(1);
  missing.epoch = 2;
  missing.error = ErrorCode::snapshot_not_found;
  quorum[2].receive(via, missing);
  CHECK(quorum[2].all_sent<QuorumFetchRequest>().size() == 1);
}

TEST_CASE("a log that ends before its snapshot begins anew from it when the process starts") {
  SteppedQuorum quorum(3, rules_with(false));
  MetadataLog& log = quorum[1].disk().log;
  while (log.end() < 3) append(log, {log.end(), 1, {}, {NoOpRecord{}}});
  Snapshot snapshot;
  snapshot.id = {2, 8};
  log.snapshots.push_back(snapshot);
  quorum[1].start();
  CHECK(log.start == 8);
  CHECK(log.end() == 8);
  CHECK(quorum[1].memory().epoch == 2);
  // Those above read it when it is known to be committed (KafkaRaftClient.updateListenersProgress).
  CHECK(snapshot_to_load(quorum[1].raft(), RaftListener{}) == nullptr);
  quorum[1].memory().high_watermark = 8;
  CHECK(snapshot_to_load(quorum[1].raft(), RaftListener{}) != nullptr);
}

// KAFKA-14238.
TEST_CASE("a log that is deleted by its size alone begins with its first batch, in no snapshot") {
  Rules by_size = rules_with(false);
  by_size.quorum.log_starts_at_snapshots = false;
  SteppedQuorum quorum(1, by_size);
  quorum.config.quorum.metadata_max_retention_bytes = 300;
  quorum[1].start();
  for (int batch = 0; batch < 5; ++batch) append_records(quorum[1], 1);
  quorum[1].fire(TimerKind::quorum_clean);
  const MetadataLog& log = quorum[1].disk().log;
  CHECK(log.start == 3);
  CHECK(log.end() == 6);
  CHECK(log.batches.front().base_offset == 3);
  quorum.config.quorum.metadata_max_retention_bytes = 0;
  quorum[1].fire(TimerKind::quorum_clean);
  CHECK(log.batches.size() == 1);
  CHECK(log.start == 5);
  take_snapshot(quorum[1], 5);  // there is no record below it
  CHECK(log.snapshots.empty());
}

// SnapshotGenerator.publishLogDelta.
TEST_CASE("a snapshot is due when metadata.log.max.snapshot.interval.ms have passed, and 0 turns that off") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum.config.quorum.metadata_log_max_snapshot_interval = seconds(60);
  SteppedMember& member = quorum[1];
  member.start();
  MetadataImage image;
  const auto snapshots_at = [&](std::int64_t second) {
    member.now = Instant{seconds(second).us};
    image.offset = member.memory().high_watermark;
    member.with([&](const Context& context, Raft raft) { return make_snapshot_if_due(context, raft, image), 0; });
    return member.disk().log.snapshots.size();
  };
  const auto append = [&] {
    member.with([](const Context& context, Raft raft) {
      return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
    });
    member.fire(TimerKind::quorum_linger);
  };
  CHECK(snapshots_at(59) == 0);
  CHECK(snapshots_at(60) == 1);
  append();
  CHECK(snapshots_at(119) == 1);  // it counts from the last one
  CHECK(snapshots_at(120) == 2);
  append();
  quorum.config.quorum.metadata_log_max_snapshot_interval = {};
  CHECK(snapshots_at(3'600) == 2);
}

TEST_CASE("metadata.max.retention.bytes=-1 keeps the whole log") {
  for (const bool is_whole : {true, false}) {
    SteppedQuorum quorum(1, rules_with(false));
    quorum.config.quorum.metadata_max_retention_bytes = is_whole ? -1 : 0;
    quorum[1].start();
    append_records(quorum[1], 4);
    take_snapshot(quorum[1], 5);
    append_records(quorum[1], 4);
    take_snapshot(quorum[1], 9);
    quorum[1].fire(TimerKind::quorum_clean);
    CHECK(quorum[1].disk().log.snapshots.size() == (is_whole ? 2 : 1));
  }
}

}  // namespace raft_snapshots_test
