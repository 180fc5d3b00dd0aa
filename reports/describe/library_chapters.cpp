#include "reports/describe/library_chapters.h"

#include <array>

namespace reports {
namespace {

constexpr auto kMembershipEntries = std::to_array<LibraryEntry>({
    {"broker-dies", "--set zookeeper.session.timeout.ms=18000", "The lag limit removes b3 from the ISR first."},
    {"broker-restart", "--set zookeeper.session.timeout.ms=18000",
     "The old session still owns the znode, so b3 exits."},
    {"quick-bounce", "--defect session-ends-with-connection",
     "b3 registers at once, but any network failure would now remove a broker."},
    {"leader-without-session", "--defect broker-failure-ignored", "t-0 has no leader until b2 registers again."},
    {"slow-clock", "--set zookeeper.session.timeout.ms=18000",
     "The session still expires, because the heartbeat interval grows with the timeout."},
    {"boot-together", "--set zookeeper.session.timeout.ms=18000", "The controller's crash stops writes for 18 s."},
    {"rolling-restart", "--set controlled.shutdown.enable=false", "Each election waits until the leader has stopped."},
    {"zookeeper-down", "--defect woken-leader-refuses-produce", "Writes stop until ZooKeeper is back."},
    {"bounced-broker", "--defect no-broker-epochs", "The controller misses the restart, so b3 never finds its leader."},
});

constexpr auto kControllerEntries = std::to_array<LibraryEntry>({
    {"controller-race", "--defect vacancy-ignored", "No new controller is elected."},
    {"election-of-controller", "--defect controller-epoch-reused", "Brokers cannot tell which controller is newer."},
    {"controller-crash", "--defect one-step-failover", "The leader epoch rises once instead of twice."},
    {"many-partitions", "--defect one-step-failover",
     "Failover is barely faster, because reading and sending the state dominates."},
    {"controller-and-leader-die", "--set min.insync.replicas=2", "b3 leads alone and rejects writes."},
    {"zombie-controller", "--set zookeeper.session.timeout.ms=40000",
     "b1 keeps its roles, so t-1 is unavailable throughout the pause."},
    {"zombie-controller-refused", "--defect takes-older-controller-epoch",
     "b3 accepts the zombie's requests; only the leader epoch protects t-0."},
    {"controller-moved-by-hand", "--defect controller-writes-unguarded", "The replaced controller changes the leader."},
    {"controller-cut-from-zookeeper", "--set zookeeper.session.timeout.ms=40000",
     "b1 reconnects in time and remains controller."},
    {"topic-created-short", "--defect new-partition-isr-all-live", "The ISR includes b1, which has no replica."},
    {"late-metadata", "--set controller.socket.timeout.ms=30000",
     "The controller keeps one connection, so updates arrive in order."},
    {"reassign-controller-dies", "--defect reassignment-not-resumed", "b4 never learns of its replica."},
});

constexpr auto kLeaderEntries = std::to_array<LibraryEntry>({
    {"leader-crash", "--set zookeeper.session.timeout.ms=18000", "The producer waits about 18 s."},
    {"late-orders", "--defect fetch-unfenced", "b3 ignores the unknown epoch in a fetch."},
    {"stale-high-watermark", "--set replica.fetch.wait.max.ms=50",
     "Followers learn the high watermark before the crash."},
    {"zombie-leader", "--set zookeeper.session.timeout.ms=40000",
     "b2 remains leader, so writes stall but none is lost."},
    {"leader-cut-from-zookeeper", "--set zookeeper.session.timeout.ms=40000",
     "b2 is replaced later, so fewer records are lost."},
    {"logs-part-and-meet", "--defect truncates-by-epoch-end-only",
     "The answer names no epoch (before KIP-279), so b3 keeps diverged records."},
    {"outside-the-isr", "--defect election-outside-isr", "b2 is elected and lacks acknowledged records."},
    {"preferred-leader-by-hand",
     "--set auto.leader.rebalance.enable=true --set leader.imbalance.check.interval.seconds=5",
     "b2 leads before the operator asks."},
    {"preferred-leader-automatic", "--set auto.leader.rebalance.enable=false", "b3 remains leader."},
    {"all-isr-die-clean", "--set unclean.leader.election.enable=true", "b3 is elected and lacks acknowledged records."},
    {"all-isr-die-unclean", "--set unclean.leader.election.enable=false", "t-0 waits for b2 and loses nothing."},
    {"unclean-by-hand", "--set unclean.leader.election.enable=true",
     "Records are lost without an operator's decision."},
    {"reassign-under-load", "--defect reassignment-completes-at-once", "t-0 briefly has only two copies."},
});

constexpr auto kIsrEntries = std::to_array<LibraryEntry>({
    {"short-pause", "--set replica.lag.time.max.ms=1000", "b3 leaves the ISR, so writes resume sooner."},
    {"follower-pause", "--set zookeeper.session.timeout.ms=40000", "The leader removes b3 before the controller does."},
    {"silent-follower", "--set replica.lag.time.max.ms=30000", "Writes wait 30 s for b3."},
    {"lag-limit-and-a-half", "--defect isr-check-at-once", "b3 leaves the ISR exactly at the lag limit."},
    {"slow-follower", "--set replica.lag.time.max.ms=30000", "b3 stays in the ISR, so each pause stalls writes."},
    {"slow-disk", "--set replica.lag.time.max.ms=1000", "b3 leaves the ISR, so writes stop waiting."},
    {"lost-packets", "--set replica.lag.time.max.ms=500", "A lost retransmission can remove b3 from the ISR."},
    {"one-way-cut", "--set replica.lag.time.max.ms=30000", "Writes wait until the network recovers."},
    {"catch-up-from-123", "--defect truncates-to-high-watermark",
     "b3 deletes committed records, because its high watermark is stale."},
    {"missed-epoch", "--defect fetch-unfenced", "b3 stays in the ISR without a divergence check."},
    {"leader-cut-from-followers", "--set min.insync.replicas=2", "b1 rejects writes until the followers rejoin."},
    {"isr-change-waits", "--defect high-watermark-assumes-pending-shrink",
     "b2 commits records that the still electable b3 lacks."},
    {"isr-change-asked-again", "--defect alter-partition-not-retried", "b2 waits forever for the crashed controller."},
    {"isr-change-swallowed", "--set controller.socket.timeout.ms=5000", "b2 times out and asks the new controller."},
    {"isr-written-by-the-leader", "--defect isr-notifications-kept", "Notification znodes accumulate."},
    {"two-writers-of-an-isr", "--defect isr-write-unchecked",
     "b2 overwrites the controller's change, and the leader epoch decreases."},
});

constexpr auto kAcksEntries = std::to_array<LibraryEntry>({
    {"acks-compared", "--defect acknowledges-at-append", "acks=all loses about as much as acks=1."},
    {"min-insync-blocks", "--set min.insync.replicas=1", "b1 commits writes alone."},
    {"min-insync-raised", "--set min.insync.replicas=2", "b2 rejects writes before the operator's change."},
    {"acks-all-one-replica", "--set min.insync.replicas=2", "b2 rejects writes while alone, so none is lost."},
    {"acks-0-learns-of-leader", "--defect leader-refuses-writes",
     "The producer gets no responses, so it notices nothing."},
    {"failed-but-written", "--set delivery.timeout.ms=120000",
     "The producer outlasts the pause, and every record succeeds."},
    {"request-timeout-duplicates", "--set enable.idempotence=true", "b1 recognizes the retries."},
    {"idempotence", "--set enable.idempotence=false", "The log contains duplicates."},
    {"reset-while-waiting", "--set enable.idempotence=false", "b2 appends the resent write again."},
});

constexpr auto kStorageEntries = std::to_array<LibraryEntry>({
    {"crash-keeps-the-log", "--set zookeeper.session.timeout.ms=18000",
     "b3 cannot register yet; another broker leads with all records."},
    {"power-loss-one", "--set zookeeper.session.timeout.ms=18000", "b2 cannot register yet and exits."},
    {"new-disk", "--set zookeeper.session.timeout.ms=18000", "b3 cannot register yet and exits."},
    {"power-loss-all", "--set zookeeper.session.timeout.ms=18000", "Another broker leads, but its log is empty too."},
    {"power-loss-later", "--set zookeeper.session.timeout.ms=18000",
     "Neither broker can register yet, so t-0 has no leader."},
    {"replicas-in-one-rack", "--set zookeeper.session.timeout.ms=18000",
     "The eastern brokers cannot register yet, so \"together\" has no leader."},
    {"last-replica-standing", "--set unclean.leader.election.enable=true",
     "The unclean election prevents the loss, because b2 and b3 have every record."},
});

constexpr auto kOldVersionEntries = std::to_array<LibraryEntry>({
    {"cut-at-the-high-watermark", "--set replica.fetch.wait.max.ms=50",
     "b4 learns the high watermark in time and truncates nothing."},
    {"logs-part-for-ever", "--set replica.lag.time.max.ms=1000",
     "b2 leaves the ISR, so it truncates before it can be elected."},
    {"deposed-controller-writes", "--defect takes-older-controller-epoch",
     "The leadership moves without the new controller's knowledge, so writes fail."},
    {"former-life-obeyed", "--set replica.lag.time.max.ms=30000",
     "b3 stays in the ISR without fetching, so writes stall."},
    {"shown-with-too-few-copies", "--set replica.lag.time.max.ms=30000",
     "The followers stay in the ISR and hold back the high watermark."},
});

constexpr auto kQuorumEntries = std::to_array<LibraryEntry>({
    {"quorum-first-election", "--defect commits-older-epochs",
     "The leader commits before a majority has a record of its epoch."},
    {"quorum-split-vote", "--defect quorum-minority-elects", "Both candidates lead in one epoch."},
    {"quorum-one-vote", "--defect votes-twice", "c1 votes for both candidates."},
    {"quorum-votes-once", "--defect vote-not-written", "c2 forgets its vote and votes again."},
    {"quorum-shorter-log", "--defect votes-for-shorter-log",
     "The leader lacks committed records, so a broker that has them exits."},
    {"quorum-leader-dies", "--defect restarted-leader-leads-on",
     "c1 resumes its epoch, and could reuse the offsets of lost records."},
    {"quorum-leader-hands-over", "--defect leader-drops-unconfirmed",
     "The leader truncates a committed record, because its high watermark is stale."},
    {"quorum-leader-paused", "--defect never-gives-up-leader", "No controller works until c1 resumes."},
    {"election-of-quorum-leader", "--defect vote-not-written", "A voter that crashed could vote twice."},
    {"quorum-leader-cut-off", "--defect no-check-quorum", "The isolated c1 never resigns."},
    {"quorum-minority-writes", "--defect metadata-never-truncates",
     "c1's uncommitted records block the new leader's records."},
    {"quorum-majority-dies", "--defect quorum-minority-elects", "c1 elects itself, as any isolated controller could."},
    {"quorum-snapshot", "--defect log-starts-anywhere", "A log starts where no snapshot ends."},
    {"pre-vote-protects-leader", "--defect never-gives-up-leader",
     "c3 starts no pre-vote, even if the leader is dead."},
});

constexpr auto kKraftEntries = std::to_array<LibraryEntry>({
    {"kraft-leader-dies", "--defect fences-with-connection",
     "Failover is faster, but any network failure would fence a broker."},
    {"election-of-partition-leader", "--defect kraft-election-keeps-leader-epoch", "b1 and b2 lead in one epoch."},
    {"kraft-follower-paused", "--defect isr-removal-bumps-leader-epoch",
     "All followers restart their fetchers, as before metadata version 3.6."},
    {"kraft-cut-from-controllers", "--defect fenced-broker-stays-in-isr",
     "Commits wait until b1 exceeds the lag limit."},
    {"only-controller-sleeps", "--kafka-version 4.0",
     "The controller fences only one broker before reading the queued heartbeats, so t-0 recovers sooner."},
    {"kraft-all-isr-die", "--defect kraft-election-outside-isr", "b3 is elected and lacks acknowledged records."},
    {"elr-keeps-a-candidate", "--set eligible.leader.replicas.version=0", "t-0 waits for b1, the last ISR member."},
    {"skipped-epoch-wide", "--set controlled.shutdown.enable=false",
     "The election is later, so b1 becomes a follower first and forgets b2's stale offset. Nothing is lost."},
});

constexpr auto kFollowerReadEntries = std::to_array<LibraryEntry>({
    {"tokyo-reads-locally", "--set replica.selector.class=org.apache.kafka.common.replica.LeaderSelector",
     "The consumer reads from the distant leader."},
    {"tokyo-reads-faster", "--set max.partition.fetch.bytes=10485760",
     "Each round trip carries more, so both consumers keep up."},
    {"tokyo-without-client-rack", "--set client.rack=jp-tokyo", "Both consumers read from Tokyo, even \"virginia\"."},
    {"tokyo-follower-dies", "--set broker.session.timeout.ms=30000",
     "The dead b3 stays in the ISR, so redirects to b3 continue."},
    {"tokyo-follower-lags", "--set consumer.metadata.max.age.ms=300000",
     "The metadata does not expire, so the consumer stays with b3."},
    {"tokyo-follower-cut-off", "--set consumer.metadata.max.age.ms=300000",
     "The consumer stays with b3 and reads nothing until the network recovers."},
});

constexpr auto kDiskEntries = std::to_array<LibraryEntry>({
    {"disk-full", "--set broker.session.timeout.ms=30000", "The halted b1 stays the leader for 30 s."},
    {"disk-hangs", "--set replica.lag.time.max.ms=90000",
     "b1 stays in the ISR of t-1, which now waits for the disk too."},
    {"liveness-probe", "--set min.insync.replicas=1", "b1 accepts writes alone, but b2 still never returns."},
    {"flush-power-loss", "--set flush.messages=50", "Both topics lose the records after the fiftieth."},
});

constexpr auto kClientEntries = std::to_array<LibraryEntry>({
    {"coordinator-dies", "--set enable.auto.commit=true", "The consumers read on, and only their commits fail."},
    {"consumer-resumes", "--set enable.auto.commit=false",
     "r1 commits after each poll, and reads at most one poll again."},
    {"consumer-skips-backlog", "--set auto.offset.reset=earliest", "r1 skips nothing, but starts again at offset 0."},
    {"member-crashes", "--set session.timeout.ms=10000", "The group waits 8 s."},
    {"member-expelled", "--defect commit-not-fenced", "The old commit is accepted."},
    {"librdkafka-paused-leader", "--set socket.timeout.ms=20000", "Both producers wait about 30 s."},
});

constexpr auto kZooKeeperEntries = std::to_array<LibraryEntry>({
    {"zookeeper-quorum-lost", "--set acks=1", "Writes go on, but none is committed until the quorum returns."},
    {"zookeeper-election", "--set zookeeper.session.timeout.ms=6000", "The session of b2 expires before the election."},
});

constexpr auto kLibraryChapters = std::to_array<LibraryChapter>({
    {"Membership", kMembershipEntries},
    {"The controller", kControllerEntries},
    {"Leaders", kLeaderEntries},
    {"The ISR", kIsrEntries},
    {"Acknowledgements", kAcksEntries},
    {"Storage", kStorageEntries},
    {"Older versions", kOldVersionEntries,
     "Each scenario simulates a Kafka version that lacks a fix, and names the broken invariant under \"violates\". "
     "With version 3.9, the same faults break no invariant."},
    {"The metadata quorum", kQuorumEntries},
    {"Brokers and partitions in KRaft mode", kKraftEntries},
    {"Reading from followers", kFollowerReadEntries,
     "A follower learns the high watermark after the leader, so its consumers see new records slightly later "
     "(KIP-392). A nearby follower still delivers large amounts of data faster, because the round trip is shorter."},
    {"Disks", kDiskEntries},
    {"Committed offsets and librdkafka", kClientEntries},
    {"ZooKeeper outages", kZooKeeperEntries},
});

}  // namespace

std::span<const LibraryChapter> library_chapters() { return kLibraryChapters; }

}  // namespace reports
