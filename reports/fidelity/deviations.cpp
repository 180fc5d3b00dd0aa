#include "reports/fidelity/deviations.h"

#include <fmt/format.h>

#include "model/config.h"
#include "model/data/sizes.h"
#include "reports/fidelity/deviation_rows.h"
#include "reports/text/words.h"
#include "sim/run/fidelity/conditions.h"

namespace reports::fidelity {
namespace {

void add_data(std::vector<Deviation>& rows) {
  rows.push_back(
      {"bandwidth",
       "Connections share a broker's network card and disk evenly. Only records take time, and clients have "
       "no limit. A message that is in flight when a cut or a power loss comes still arrives.",
       "A busy network delays no heartbeat. TCP's windows, and with them the cost of long distances, cannot "
       "be studied.",
       LimitCondition{sim::fidelity::saturates_network,
                      "a record waits for a broker's whole session timeout while a network card is saturated",
                      "A saturated network delays no heartbeat here. A real broker may lose its session."}});
  rows.push_back(
      {"disk-bandwidth",
       "Every appended record is written at once. A follower that fetches committed records has them read "
       "from its leader's disk; all other reads come from the page cache.",
       "The page cache absorbs no burst of writes, and a consumer that lags costs no disk.",
       LimitCondition{sim::fidelity::reads_cold_backlog,
                      "a consumer is at least 1 GB behind in a cluster with \"disk\"",
                      "A consumer's backlog costs no disk reads here, so real reads and writes may be slower."}});
  rows.push_back(
      {"bursts",
       "A producer with a rate in bytes sends a twentieth of a second at once, at most 1 MB, as one batch "
       "with one key. Only the bytes of records count against buffer.memory.",
       "It has the latencies of large batches. It has one connection to each broker, so write one producer "
       "for each application.",
       LimitCondition{
           sim::fidelity::tunes_bursts, "such a producer has its own batch.size, or a linger.ms above 5",
           "A rate in bytes is sent in ready-made batches, which hides the effect of batch.size and linger.ms."}});
  rows.push_back(
      {"record-size", "The size limits apply to one uncompressed record and the header of its batch.",
       "A real broker also refuses a batch of several records above its limit, and librdkafka does not "
       "split that batch.",
       LimitCondition{sim::fidelity::overfills_batch,
                      "librdkafka can collect a batch above a broker's limit from records that fit",
                      "A real broker may refuse librdkafka's batches as too large, although each record fits."}});
  rows.push_back(
      {"follower-size-limit", "A follower appends whatever its leader has accepted, in every version.",
       "Before 2.6, a real follower refuses a batch above its own message.max.bytes (KAFKA-9617; read in Kafka's "
       "source).",
       LimitCondition{
           sim::fidelity::exceeds_follower_limit,
           "a record fits the limit of only some replicas in a release before 2.6",
           "A real follower of this release refuses records above its own message.max.bytes, and leaves the ISR."}});
  rows.push_back({"held-records", "No producer has written the records that a partition \"holds\".",
                  "If they are lost, log_lost reports the loss and record_lost does not.",
                  LimitCondition{sim::fidelity::endangers_held_records,
                                 "such a partition has no leader at some time, and all its replicas lose their disks",
                                 "The count of lost records leaves out those that a partition \"holds\"."}});
  rows.push_back({"throttles",
                  "Every broker knows a new throttle at once, and measures its rates as Kafka 3.9 does. The rates "
                  "count as dynamic configuration wherever they are written. The rates of a reassignment stay until a "
                  "\"throttle\" lifts them.",
                  "Older versions forget a sample up to a second earlier.",
                  NoCondition("The average rate is the same.")});
  rows.push_back(
      {"liveness-with-data",
       "With sizes, bandwidths or throttles, no setting limits how long a copy may take. A partition is not checked "
       "for liveness while it is written or copied, and writes-answered and preferred-leaders are not checked at all.",
       "An overloaded cluster breaks no invariant. The last lines of the output name the replicas that are behind, and "
       "a scenario can expect in_sync(b1).",
       NoCondition("The result itself names the replicas that are behind.")});
}

void add_disks_and_clients(std::vector<Deviation>& rows) {
  rows.push_back({"flush-settings",
                  "A forced flush takes no time, and alter_config cannot change flush.messages or flush.ms.",
                  "The model shows what flushing saves, but not what it costs.",
                  LimitCondition{sim::fidelity::forces_flushes, "a setting forces flushes while a producer writes",
                                 "A flush takes no time here, so its cost is missing."}});
  rows.push_back({"failed-disk",
                  "Every write that arrives later fails, and the process halts at once. Rehearsed with I/O "
                  "errors; a full disk was not rehearsed.",
                  "A real full disk may take small writes for a little longer.",
                  NoCondition("The scenario states when the first write fails.")});
  rows.push_back(
      {"hung-disk",
       "Not rehearsed. Writes block, reads come from the page cache, and a broker has 8 request threads. A blocked "
       "write holds no lock.",
       "Real requests for the same partition may block earlier, and a leader may be unable to change its ISR.",
       LimitCondition{sim::fidelity::hangs_broker_disk, "a broker's disk hangs",
                      "A blocked write holds no lock here, so a real broker may block more requests."}});
  rows.push_back(
      {"log-recovery", "Not rehearsed. Each unclean stop costs the stated time, whatever the logs hold.",
       "A KRaft broker accepts connections meanwhile, although its port is closed since Kafka 3.5.",
       LimitCondition{
           sim::fidelity::skips_log_recovery,
           "a broker that holds at least 1 GB restarts after an unclean stop, and the cluster has no \"log_recovery\"",
           "Log recovery takes no time here. Give the cluster a \"log_recovery\"."}});
  rows.push_back(
      {"committed-offsets",
       "A commit is one record, never expires and is loaded in no time. Commits "
       "below min.insync.replicas were not rehearsed.",
       "A real coordinator with a large log needs longer to take over.",
       LimitCondition{
           sim::fidelity::loads_large_offsets_log,
           "a group's partition of __consumer_offsets holds at least 100 MB, and a fault hits that partition or its "
           "first leader",
           "A new coordinator loads its log at once here. A real group waits until the whole log is read."}});
  rows.push_back({"librdkafka",
                  "The client has librdkafka 2's keys, defaults, timeouts and retries, and otherwise the rules of the "
                  "newest Java client. Its fatal errors, full queue and partitioners were not rehearsed.",
                  "It may ask another broker for metadata than the real library does. The partitioner random is not "
                  "modelled, and linger.ms is rounded up to whole milliseconds.",
                  NoCondition("The known differences that can decide a result are record-size and groups.")});
}

void add_cluster(std::vector<Deviation>& rows) {
  const model::ClusterConfig config;
  rows.push_back(
      {"zookeeper-server",
       fmt::format("One server, tickTime {}. Its client waits 1 s more before each reconnect, because it "
                   "has cycled through its list of servers.",
                   short_seconds(config.zookeeper_tick)),
       "ZooKeeper mode: a crash stands for an ensemble's lost quorum or election (not rehearsed). Lagging "
       "followers and the loss of one site cannot be studied.",
       LimitCondition{sim::fidelity::loses_zookeeper_site, "a rack's fault stops ZooKeeper or cuts it off",
                      "ZooKeeper is one server here. An ensemble with a majority in other racks would keep working."}});
  rows.push_back(
      {"records",
       fmt::format(
           "A record is its producer and a running number; it has no payload, and sizes count {} bytes "
           "for each unless its topic has a \"record_size\". A batch adds a header of {} bytes in every version.",
           config.record_bytes, model::kBatchHeaderBytes),
       "Corruption, compression and message formats cannot be studied.", kSettingWarns});
  rows.push_back({"fetch-sessions",
                  "A follower leaves idle partitions out of its fetches (KIP-227), in every version. Sessions are "
                  "never evicted, and consumers have none. A leader serves a delayed fetch of a replaced session.",
                  "Kafka refuses that fetch, so an ISR may shrink at another time. Session errors cannot be studied.",
                  NoCondition("A run does not record which connection a delayed fetch has used.")});
  rows.push_back(
      {"handlers",
       "A broker handles a request in one step, so applying LeaderAndIsr to many partitions cannot be interrupted.",
       "Races between threads inside one broker are not explored.", kUnpredictableRace});
}

void add_groups_and_racks(std::vector<Deviation>& rows) {
  rows.push_back(
      {"consumers",
       "A consumer reads one topic, without fetch.max.bytes. Its application takes what arrives at once, "
       "and is gone after an exception.",
       "Lag from slow processing cannot be studied. Without \"subscribe\", a consumer waits for no session "
       "and no rebalance.",
       LimitCondition{sim::fidelity::disturbs_group,
                      "a consumer with a group.id but without \"subscribe\" restarts, or returns from a pause or cut "
                      "of at least 10 s, or its partition of __consumer_offsets has an outage of at least 1 s",
                      "A consumer uses assign(). With \"subscribe\": true it may wait much longer."}});
  rows.push_back(
      {"groups",
       "Groups use the classic protocol with eager range assignment, in the order of the scenario's clients "
       "and without racks. Members of every release join and commit as those of Kafka 3.9 do.",
       "Cooperative rebalancing and the protocol of KIP-848 cannot be studied. Real members are ordered by "
       "their client.id and a random number. Without its coordinator, a real Java member reads only once in "
       "each poll timeout. With client.rack, a broker's restart can cause two rebalances (KAFKA-20778), which the "
       "model shows only if the group's leader refreshes its metadata meanwhile.",
       LimitCondition{
           sim::fidelity::assigns_by_rack,
           "a member of Kafka 3.5 or later, or of librdkafka, has a client.rack, and a replica of its topic is absent, "
           "or a partition has no replica in that rack",
           "With client.rack, a real group assigns by rack, and may rebalance when a broker leaves or returns."}});
  rows.push_back(
      {"poll-interval",
       "Processing takes no time, except in a stall. A stalled member joins no rebalance, and fetches again afterwards "
       "instead of buffering. A pause beyond max.poll.interval.ms always makes the member join again.",
       "No stall was recorded on a real cluster. After a real pause, the application's thread may poll before the "
       "heartbeat thread notices the delay.",
       LimitCondition{sim::fidelity::stalls_librdkafka_member, "a member of librdkafka stalls",
                      "A stalled member holds up rebalances here. With librdkafka, that is true only if it has a "
                      "rebalance callback."}});
  rows.push_back({"racks",
                  "Latencies between racks are drawn uniformly for each packet; no bandwidth limits a whole rack, and "
                  "a controller or client without a rack is equally near to everybody.",
                  "Traffic between racks is counted, but its volume does not slow it down.",
                  NoCondition("A scenario states its latencies, and cannot state a rack's bandwidth.")});
  rows.push_back({"tcp-window", "No socket buffer or congestion window limits a connection.",
                  "A real link with a long round trip is much slower, unless the keys that end in buffer.bytes are -1.",
                  LimitCondition{sim::fidelity::fills_tcp_window,
                                 "a link with a round trip of at least 10 ms carries an estimated 32 KiB per round "
                                 "trip, or copies stored records to a new or wiped replica",
                                 "No TCP window slows a long link here, so a real one may carry less."}});
}

void add_missing_features(std::vector<Deviation>& rows) {
  rows.push_back({"transactions", "No transactions and no transaction coordinator; idempotent producers are modelled.",
                  "Read-committed isolation cannot be studied.", kSettingWarns});
  rows.push_back({"log-retention",
                  "No segments, retention, compaction or tiered storage: a log always starts at offset 0.",
                  "Followers never fall behind the start of their leader's log.", kSettingWarns});
  rows.push_back({"rebalance-before-2.6",
                  "ZooKeeper mode: in all versions the controller tries a preferred election only if it knows the "
                  "replica to be in sync, as since 2.6.",
                  "An older Kafka may give the leadership back one check earlier.",
                  NoCondition("The same election follows at the next check.")});
  rows.push_back({"zookeeper-controller-reads",
                  "ZooKeeper mode: the controller waits for fewer round trips than Kafka in a failover, for a new "
                  "broker, after an ISR change and in an automatic rebalance.",
                  "If ZooKeeper answers slowly, these steps take longer in Kafka.",
                  NoCondition("The controller stores the same states, and a round trip usually takes milliseconds.")});
  rows.push_back({"reelected-controller",
                  "ZooKeeper mode: a deposed controller drops its unsent requests when ZooKeeper refuses its write. "
                  "Kafka 3.9.1 can keep them, which blocks its replica state machine until the broker restarts.",
                  "If such a broker becomes controller again, real replicas may not learn their roles.",
                  kUnpredictableRace});
  rows.push_back({"producer-id-blocks",
                  "ZooKeeper mode: the controller reserves no blocks of producer ids in ZooKeeper.",
                  "Such a write shifts the pings of a real controller, and so the end of its session, by up to a third "
                  "of the session timeout.",
                  NoCondition("A fault without a time, or with a window, tries many moments between two pings.")});
  rows.push_back({"log-directories", "One log directory for each broker (no JBOD).",
                  "Offline directories and moves between directories cannot be studied.", kNotExpressible});
  rows.push_back(
      {"reassignment",
       "The tool's request reaches the controller at once and is not repeated if no broker acts as one. "
       "Versions before 2.4 reassign as 2.4 does (KIP-455), not by /admin/reassign_partitions. "
       "In ZooKeeper mode a broker that was away when its replica was to be deleted keeps the log, as with Kafka.",
       "The assignment, leader and ISR at each stage are the same as in Kafka since 2.4.",
       LimitCondition{
           sim::fidelity::reassigns_in_old_release, "a partition is reassigned in a release before 2.4",
           "This release reassigns as 2.4 does here. Its real steps differ, and it cannot replace a running move."}});
  rows.push_back(
      {"follower-ahead", "A follower whose log is longer than its leader's always truncates.",
       "Before 2.0.1, a real follower that is out of range exits instead, unless unclean elections are enabled "
       "(ReplicaFetcherThread, KAFKA-7414).",
       LimitCondition{
           sim::fidelity::truncates_old_follower,
           "a leader's machine loses records that another replica has kept, with clean elections in a release before "
           "2.0.1",
           "A real follower of this release may exit at every start and keep these records, instead of truncating."}});
  rows.push_back(
      {"topics", "Partitions are never added, topics never deleted.", "Neither can be studied.", kNotExpressible});
  rows.push_back({"quotas-and-security", "No quotas, no TLS, no SASL, no ACLs, one listener.",
                  "They change who may connect, not what replicas agree on.", kSettingWarns});
  rows.push_back({"settings",
                  "A Kafka setting that has no effect here causes a warning when a scenario uses it. \"describe "
                  "settings\" lists the settings that have an effect.",
                  "Without a warning the setting would seem to have an effect.",
                  NoCondition("The warning names the setting.")});
}

void add_kraft(std::vector<Deviation>& rows) {
  const model::ClusterConfig config;
  rows.push_back({"kraft-controller-queue",
                  "KRaft mode: the active controller handles an event in one step as soon as it comes: no queue, no "
                  "load, no event that waits behind a slow one.",
                  "Heartbeats that come too late because a controller is overloaded cannot be studied.",
                  kNeedsLargeCluster});
  rows.push_back(
      {"kraft-metadata-flush",
       "KRaft mode: flushing the metadata log or the quorum-state file takes no time, unless a fault slows "
       "the disk; what a follower has appended is on disk before it fetches again, and a leader's own "
       "records with the next step.",
       "Elections and commits are faster than on a slow disk; a power loss destroys the same records as in Kafka.",
       NoCondition("A healthy disk adds only milliseconds; slow_disk simulates a slower disk.")});
  rows.push_back({"kraft-election-draws",
                  fmt::format("KRaft mode: an election time-out is between {} and twice that, drawn in whole "
                              "microseconds; Kafka draws whole milliseconds.",
                              short_seconds(config.quorum.controller_quorum_election_timeout)),
                  "Two candidates that start within the same millisecond are rarer here.", kBelowTimeouts});
  rows.push_back({"kraft-connections",
                  fmt::format("KRaft mode: one connection of each member to each voter, one request at a time. A "
                              "time-out is noticed up to {} late, because the sending thread may be sleeping.",
                              short_seconds(config.quorum.controller_quorum_request_timeout)),
                  "With Kafka it depends on what else wakes that thread.",
                  NoCondition("The delay varies in Kafka too, so use --seeds.")});
  rows.push_back(
      {"kraft-api-versions",
       "A new connection waits for the answer to ApiVersions as in Kafka, but the answer names no versions. All "
       "servers of a cluster run the same version, and metadata.version never changes.",
       "Rolling upgrades, downgrades and migration from ZooKeeper cannot be studied.", kNotExpressible});
  rows.push_back({"kraft-leader-search",
                  "KRaft mode: a node that looks for the quorum's leader asks another voter after an unreachable one.",
                  "Kafka may draw the same voter again, and each draw costs controller.quorum.request.timeout.ms. In "
                  "rare cases, a healthy broker is fenced meanwhile.",
                  kUnpredictableRace});
  rows.push_back({"kraft-directory-reports",
                  "KRaft mode: a broker reports its new disk on the connection of its heartbeats.",
                  "Kafka has another connection for that. If several wiped brokers wait for a controller, their "
                  "reports can arrive in another order.",
                  kUnpredictableRace});
  rows.push_back({"kraft-observers",
                  "KRaft mode: brokers, and controllers that are not voters, fetch the metadata log from the leader as "
                  "voters do, though nobody waits for them.",
                  "The limit on observers' memory has no effect.", kSameResult});
  rows.push_back(
      {"kraft-snapshots",
       fmt::format("KRaft mode: a snapshot is made within one step, fetched as one piece (FetchSnapshot) and loaded at "
                   "once; each record counts {} bytes towards the size that triggers a snapshot.",
                   config.quorum.metadata_record_bytes),
       "A snapshot that is cut off half-way, or takes minutes to load, cannot be studied.", kNeedsLargeCluster});
  rows.push_back({"kraft-metadata-transactions",
                  "KRaft mode: no metadata transactions (KIP-868). The changes of one request are one batch, and so "
                  "are the records with which an empty log begins.",
                  "A controller never has to abort what the previous controller left half-done.", kNeedsLargeCluster});
  rows.push_back({"kraft-records",
                  "KRaft mode: brokers, partitions, topics with their configuration, feature levels and voters are in "
                  "the metadata log; client quotas, ACLs, producer ids, tokens and log directories are not.",
                  "Offsets are smaller than a real cluster's after the same events.", kSameResult});
  rows.push_back({"kraft-publishing",
                  "KRaft mode: a broker applies what it has learnt from a batch of the metadata log in one step, as "
                  "with LeaderAndIsr.",
                  "Races between threads inside one broker are not explored.", kUnpredictableRace});
}

std::vector<Deviation> all_deviations() {
  std::vector<Deviation> rows = machine_deviations();
  add_data(rows);
  add_cluster(rows);
  add_groups_and_racks(rows);
  add_missing_features(rows);
  add_disks_and_clients(rows);
  add_kraft(rows);
  return rows;
}

}  // namespace

std::span<const Deviation> deviations() {
  static const std::vector<Deviation> kDeviations = all_deviations();
  return kDeviations;
}

}  // namespace reports::fidelity
