#include "reports/describe/fidelity.h"

#include <fmt/format.h>

#include "model/config.h"
#include "model/data/backoff.h"
#include "model/data/sizes.h"
#include "reports/describe/gap_row.h"
#include "reports/text/words.h"
#include "sim/kernel/delays.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/writeback.h"

namespace reports {
namespace {

std::string range(model::Duration least, model::Duration most) {
  return fmt::format("{} to {}", short_seconds(least), short_seconds(most));
}

void add_network(std::vector<TableRow>& rows) {
  const sim::LinkSettings links;
  rows.push_back(
      {"network",
       fmt::format("A message takes {} each way, drawn uniformly; each direction of a connection keeps its order. "
                   "Router queues and packets are not modelled.",
                   range(links.latency_min, links.latency_max)),
       "Races between nodes are real. Throughput has no limit unless the cluster has \"network\" or \"disk\"."});
  rows.push_back({"tcp-retransmission",
                  fmt::format("Messages that a cut stalls arrive after the cut with the sender's next retransmission: "
                              "{} after the first loss, doubling up to {}, each up to an eighth late.",
                              short_seconds(links.retransmit_first), short_seconds(links.retransmit_max)),
                  "After a long cut a connection may stay silent for longer than the cut has lasted, as with Linux."});
  rows.push_back(
      {"tcp-connect",
       fmt::format(
           "A connection attempt into a cut is repeated every {}, {} times, then at doubling intervals, each up "
           "to a sixteenth late.",
           short_seconds(links.syn_retry), links.syn_linear),
       "As Linux does with tcp_syn_linear_timeouts."});
  rows.push_back(
      {"tcp-acknowledgements",
       "While one direction is cut, the other direction delivers until its first retransmission is due or ten messages "
       "are unacknowledged, then waits; the first message that gets through the healed direction releases it.",
       "A cut of one direction soon silences both, as with Linux; windows and congestion are not modelled otherwise."});
  rows.push_back({"tcp-half-open",
                  "A peer that vanishes behind a cut is noticed only by Kafka's and ZooKeeper's time-outs; TCP's "
                  "keep-alives and limits are ignored.",
                  "Kafka's own time-outs are shorter than TCP's, so they come first in practice."});
  rows.push_back({"connection-backoff",
                  "After a lost connection brokers try again at intervals of 50 to 100 ms, without the jitter and "
                  "growth of Kafka's reconnect back-off. The time-out of an attempt grows as in Kafka.",
                  "Recordings show no difference; a producer's back-off is Kafka's."});
  rows.push_back({"producer-start",
                  "A producer hands over its first record when its process starts; a real producer waits for classes "
                  "to load and then catches up with about ten records at once.",
                  "A producer behaves differently in its first half second."});
  rows.push_back({"records-in-turn", "A producer uses its keys in turn, at a steady rate.",
                  "No key is more frequent than another, unless the list of keys repeats it."});
  rows.push_back({"connect-before-2.7",
                  fmt::format("A client without KIP-601 gives up a connection attempt after {}, as Linux does. Brokers "
                              "use socket.connection.setup.timeout.ms in every version.",
                              short_seconds(model::kTcpConnectTimeout)),
                  "An old broker repeats an attempt earlier than a real one, which waits for its socket timeout."});
}

void add_disturbances(std::vector<TableRow>& rows) {
  rows.push_back({"packet-loss",
                  "A message is one packet, lost as a whole; its sender repeats it after its retransmission time-out. "
                  "Linux often notices earlier, from the packets that arrive after it.",
                  "Loss costs more time here than on a busy connection."});
  rows.push_back({"slow-disk",
                  "A slow disk delays each write independently; writes of different connections overlap. A quorum "
                  "member that changes its state by itself, as a candidate does, waits for that write.",
                  "A single flusher's queue cannot build up."});
  rows.push_back(
      {"page-cache",
       fmt::format(
           "Records reach the disk with a clean shutdown, or when they are {} old at the machine's next writeback, "
           "which runs every {} at its own phase. Linux tracks the age of files instead, and then writes a whole file.",
           short_seconds(model::microseconds(sim::Writeback::kDirtyFor)),
           short_seconds(model::microseconds(sim::Writeback::kWakesEvery))),
       "A power loss destroys the records of the last 30 to 35 s. On a real machine it destroys at most the last 35 "
       "s."});
  rows.push_back({"config-changes",
                  "ZooKeeper mode: upon a notification a broker reads the configuration of every topic, not only the "
                  "topic that the notification names; notifications are never deleted.",
                  "Brokers learn of a change at the same time as with Kafka."});
  rows.push_back(
      {"control-request-timeout",
       "ZooKeeper mode: the controller sends a request again after controller.socket.timeout.ms. Kafka waits "
       "for request.timeout.ms, and uses the other setting only while it connects.",
       "The model differs only if the two settings differ; both are 30 s by default."});
}

void add_machines(std::vector<TableRow>& rows) {
  const sim::LinkSettings links;
  const model::StartupTimes startup;
  rows.push_back(
      {"processing",
       fmt::format("A request takes {} before it has an effect; LeaderAndIsr, UpdateMetadata and StopReplica {}; a "
                   "write of ZooKeeper {}.",
                   range(links.request_min, links.request_max), range(links.control_min, links.control_max),
                   range(links.zk_write_min, links.zk_write_max)),
       "Measured on an idle cluster of three brokers; load does not slow them down."});
  rows.push_back(
      {"timing-tail",
       fmt::format(
           "Peers learn of a killed process up to {} late. Once in every {}, a leader's answers to a follower stall "
           "for up to {}, and die with the leader. Both times are drawn uniformly. No other message has a tail.",
           short_seconds(links.exit_max), short_seconds(model::microseconds(sim::kStallPeriodUs)),
           short_seconds(links.stall_max)),
       "A leader's crash can reorder or lose records with acks=1. Real producers on a machine with two cores saw the "
       "disconnect after 16 to 35 ms. The stalls are an estimate, so the share of seeds with a loss predicts no real "
       "rate."});
  rows.push_back({"served-connections",
                  "Under serve, a real client can connect to a broker behind a cut, and its first request then waits. "
                  "Brokers give real consumers no fetch sessions.",
                  "Such a client may run into its request timeout instead of its connection timeout."});
  rows.push_back(
      {"other-partitions",
       fmt::format(
           "ZooKeeper mode: each partition beyond the first 100, and each of \"other_partitions\", costs a new "
           "controller {} before it acts, and every broker {} in the LeaderAndIsr and in the UpdateMetadata that "
           "follow. The \"other_partitions\" have no other effect, and a broker that comes back is not told of them.",
           short_seconds(model::OtherPartitions{}.read), short_seconds(links.control_per_partition)),
       "The controller's cost was measured for Kafka 1.1, and earlier versions took twice as long. The brokers' cost "
       "is an estimate. docs/evidence/failover.md has the sources."});
  rows.push_back(
      {"start-up",
       fmt::format("A broker opens its session {} after its start, registers {} later, and checks its ISRs for the "
                   "first time {} after the session.",
                   range(startup.connect_min, startup.connect_max), range(startup.register_min, startup.register_max),
                   range(startup.isr_check_min, startup.isr_check_max)) +
           fmt::format(" It looks up the settings of its first log {} late, which moves its pings to ZooKeeper.",
                       range(startup.first_log_min, startup.first_log_max)) +
           fmt::format(" In KRaft mode it is ready to be unfenced {} after it has published the metadata and the "
                       "controller has found it caught up; a controller asks others {} after it has joined the quorum, "
                       "and answers {} after.",
                       range(startup.ready_min, startup.ready_max),
                       range(startup.quorum_ask_min, startup.quorum_ask_max),
                       range(startup.quorum_serve_min, startup.quorum_serve_max)),
       "These are the times of a small machine."});
  rows.push_back({"disk",
                  "Appends are visible at once and a flush takes no time, unless a fault slows the disk. A disk does "
                  "not fill by itself.",
                  "A crash keeps what was appended, as the page cache of a running machine does."});
  rows.push_back({"clocks", "All nodes share one virtual clock; clock_rate makes a node's timers run faster or slower.",
                  "Clocks never jump; a pause stops a process, never its clock."});
}

void add_data(std::vector<TableRow>& rows) {
  rows.push_back({"bandwidth",
                  "Connections share a broker's network card and disk evenly. Only records take time, and clients have "
                  "no limit. A message that is in flight when a cut or a power loss comes still arrives.",
                  "A busy network delays no heartbeat. TCP's windows, and with them the cost of long distances, cannot "
                  "be studied."});
  rows.push_back({"disk-bandwidth",
                  "Every appended record is written at once. A follower that fetches committed records has them read "
                  "from its leader's disk; all other reads come from the page cache.",
                  "The page cache absorbs no burst of writes, and a consumer that lags costs no disk."});
  rows.push_back({"bursts",
                  "A producer with a rate in bytes sends a twentieth of a second at once, at most 1 MB, as one batch "
                  "with one key. Only the bytes of records count against buffer.memory.",
                  "It has the latencies of large batches. It has one connection to each broker, so write one producer "
                  "for each application."});
  rows.push_back({"record-size", "The size limits apply to one uncompressed record and the header of its batch.",
                  "A real broker also refuses a batch of several records above its limit, and librdkafka does not "
                  "split that batch."});
  rows.push_back({"held-records", "No producer has written the records that a partition \"holds\".",
                  "If they are lost, log_lost reports the loss and record_lost does not."});
  rows.push_back({"throttles",
                  "Every broker knows a new throttle at once, and measures its rates as Kafka 3.9 does. The rates "
                  "count as dynamic configuration wherever they are written. The rates of a reassignment stay until a "
                  "\"throttle\" lifts them.",
                  "Older versions forget a sample up to a second earlier."});
  rows.push_back(
      {"liveness-with-data",
       "With sizes, bandwidths or throttles, no setting limits how long a copy may take. A partition is not checked "
       "for liveness while it is written or copied, and writes-answered and preferred-leaders are not checked at all.",
       "An overloaded cluster breaks no invariant. The last lines of the output name the replicas that are behind, and "
       "a scenario can expect in_sync(b1)."});
}

void add_disks_and_clients(std::vector<TableRow>& rows) {
  rows.push_back({"flush-settings",
                  "A forced flush takes no time, and alter_config cannot change flush.messages or flush.ms.",
                  "The model shows what flushing saves, but not what it costs."});
  rows.push_back({"failed-disk",
                  "Every write that arrives later fails, and the process halts at once. Rehearsed with I/O "
                  "errors; a full disk was not rehearsed.",
                  "A real full disk may take small writes for a little longer."});
  rows.push_back(
      {"hung-disk",
       "Not rehearsed. Writes block, reads come from the page cache, and a broker has 8 request threads. A blocked "
       "write holds no lock.",
       "Real requests for the same partition may block earlier, and a leader may be unable to change its ISR."});
  rows.push_back({"log-recovery", "Not rehearsed. Each unclean stop costs the stated time, whatever the logs hold.",
                  "A KRaft broker accepts connections meanwhile, although its port is closed since Kafka 3.5."});
  rows.push_back({"committed-offsets",
                  "A commit is one record, never expires and is loaded in no time. Commits "
                  "below min.insync.replicas were not rehearsed.",
                  "A real coordinator with a large log needs longer to take over."});
  rows.push_back({"librdkafka",
                  "The client has librdkafka 2's keys, defaults, timeouts and retries, and otherwise the rules of the "
                  "newest Java client. Its fatal errors, full queue and partitioners were not rehearsed.",
                  "It may ask another broker for metadata than the real library does. The partitioner random is not "
                  "modelled, and linger.ms is rounded up to whole milliseconds."});
}

void add_cluster(std::vector<TableRow>& rows) {
  const model::ClusterConfig config;
  rows.push_back({"zookeeper-server",
                  fmt::format("One server, tickTime {}. Its client waits 1 s more before each reconnect, because it "
                              "has cycled through its list of servers.",
                              short_seconds(config.zookeeper_tick)),
                  "ZooKeeper mode: a crash stands for an ensemble's lost quorum or election (not rehearsed). Lagging "
                  "followers and the loss of one site cannot be studied."});
  rows.push_back(
      {"records",
       fmt::format(
           "A record is its producer and a running number; it has no payload, and sizes count {} bytes "
           "for each unless its topic has a \"record_size\". A batch adds a header of {} bytes in every version.",
           config.record_bytes, model::kBatchHeaderBytes),
       "Corruption, compression and message formats cannot be studied."});
  rows.push_back({"fetch-sessions",
                  "A follower leaves idle partitions out of its fetches (KIP-227), in every version. Sessions are "
                  "never evicted, and consumers have none.",
                  "A session changes the cost of a run, never its outcome. Session errors cannot be studied."});
  rows.push_back(
      {"handlers",
       "A broker handles a request in one step, so applying LeaderAndIsr to many partitions cannot be interrupted.",
       "Races between threads inside one broker are not explored."});
  rows.push_back({"consumers",
                  "A consumer reads one topic, without fetch.max.bytes. Its application takes what arrives at once, "
                  "and is gone after an exception.",
                  "Lag from slow processing cannot be studied. Without \"subscribe\", a consumer waits for no session "
                  "and no rebalance."});
  rows.push_back({"groups",
                  "Groups use the classic protocol with eager range assignment, in the order of the scenario's clients "
                  "and without racks. Members of every release join and commit as those of Kafka 3.9 do.",
                  "Cooperative rebalancing and the protocol of KIP-848 cannot be studied. Real members are ordered by "
                  "their client.id and a random number. Without its coordinator, a real Java member reads only once in "
                  "each poll timeout."});
  rows.push_back({"racks",
                  "Latencies between racks are drawn uniformly for each packet; no bandwidth limits a whole rack, and "
                  "a controller or client without a rack is equally near to everybody.",
                  "Traffic between racks is counted, but its volume does not slow it down."});
  rows.push_back(
      {"tcp-window", "No socket buffer or congestion window limits a connection.",
       "A real link with a long round trip is much slower, unless the keys that end in buffer.bytes are -1."});
  rows.push_back({"transactions", "No transactions and no transaction coordinator; idempotent producers are modelled.",
                  "Read-committed isolation cannot be studied."});
  rows.push_back({"log-retention",
                  "No segments, retention, compaction or tiered storage: a log always starts at offset 0.",
                  "Followers never fall behind the start of their leader's log."});
  rows.push_back({"rebalance-before-2.6",
                  "ZooKeeper mode: in all versions the controller tries a preferred election only if it knows the "
                  "replica to be in sync, as since 2.6.",
                  "An older Kafka may give the leadership back one check earlier."});
  rows.push_back({"log-directories", "One log directory for each broker (no JBOD).",
                  "Offline directories and moves between directories cannot be studied."});
  rows.push_back(
      {"reassignment",
       "The tool's request reaches the controller at once and is not repeated if no broker acts as one. "
       "Versions before 2.4 reassign as 2.4 does (KIP-455), not by /admin/reassign_partitions. "
       "In ZooKeeper mode a broker that was away when its replica was to be deleted keeps the log, as with Kafka.",
       "The assignment, leader and ISR at each stage are the same as in Kafka since 2.4."});
  rows.push_back({"topics", "Partitions are never added, topics never deleted.", "Neither can be studied."});
  rows.push_back({"quotas-and-security", "No quotas, no TLS, no SASL, no ACLs, one listener.",
                  "They change who may connect, not what replicas agree on."});
  rows.push_back({"settings",
                  "A Kafka setting that has no effect here causes a warning when a scenario uses it. \"describe "
                  "settings\" lists the settings that have an effect.",
                  "Without a warning the setting would seem to have an effect."});
}

void add_kraft(std::vector<TableRow>& rows) {
  const model::ClusterConfig config;
  rows.push_back({"kraft-controller-queue",
                  "KRaft mode: the active controller handles an event in one step as soon as it comes: no queue, no "
                  "load, no event that waits behind a slow one.",
                  "Heartbeats that come too late because a controller is overloaded cannot be studied."});
  rows.push_back(
      {"kraft-metadata-flush",
       "KRaft mode: flushing the metadata log or the quorum-state file takes no time, unless a fault slows "
       "the disk; what a follower has appended is on disk before it fetches again, and a leader's own "
       "records with the next step.",
       "Elections and commits are faster than on a slow disk; a power loss destroys the same records as in Kafka."});
  rows.push_back({"kraft-election-draws",
                  fmt::format("KRaft mode: an election time-out is between {} and twice that, drawn in whole "
                              "microseconds; Kafka draws whole milliseconds.",
                              short_seconds(config.quorum.controller_quorum_election_timeout)),
                  "Two candidates that start within the same millisecond are rarer here."});
  rows.push_back({"kraft-connections",
                  fmt::format("KRaft mode: one connection of each member to each voter, one request at a time. A "
                              "time-out is noticed up to {} late, because the sending thread may be sleeping.",
                              short_seconds(config.quorum.controller_quorum_request_timeout)),
                  "With Kafka it depends on what else wakes that thread."});
  rows.push_back(
      {"kraft-api-versions",
       "A new connection waits for the answer to ApiVersions as in Kafka, but the answer names no versions. All "
       "servers of a cluster run the same version, and metadata.version never changes.",
       "Rolling upgrades, downgrades and migration from ZooKeeper cannot be studied."});
  rows.push_back({"kraft-observers",
                  "KRaft mode: brokers, and controllers that are not voters, fetch the metadata log from the leader as "
                  "voters do, though nobody waits for them.",
                  "The limit on observers' memory has no effect."});
  rows.push_back(
      {"kraft-snapshots",
       fmt::format("KRaft mode: a snapshot is made within one step, fetched as one piece (FetchSnapshot) and loaded at "
                   "once; each record counts {} bytes towards the size that triggers a snapshot.",
                   config.quorum.metadata_record_bytes),
       "A snapshot that is cut off half-way, or takes minutes to load, cannot be studied."});
  rows.push_back({"kraft-metadata-transactions",
                  "KRaft mode: no metadata transactions (KIP-868). The changes of one request are one batch, and so "
                  "are the records with which an empty log begins.",
                  "A controller never has to abort what the previous controller left half-done."});
  rows.push_back({"kraft-records",
                  "KRaft mode: brokers, partitions, topics with their configuration, feature levels and voters are in "
                  "the metadata log; client quotas, ACLs, producer ids, tokens and log directories are not.",
                  "Offsets are smaller than a real cluster's after the same events."});
  rows.push_back({"kraft-publishing",
                  "KRaft mode: a broker applies what it has learnt from a batch of the metadata log in one step, as "
                  "with LeaderAndIsr.",
                  "Races between threads inside one broker are not explored."});
}

}  // namespace

Table fidelity_table() {
  Table table{
      "fidelity",
      "The differences between the model and a real cluster. The model runs none of Kafka's code, so it finds only "
      "bugs in the logic that it models. The entries named gap-* are situations in which Kafka itself, and so the "
      "model, does not keep some invariants. Kafka's source was read up to release 4.3.1.",
      {}};
  add_network(table.rows);
  add_disturbances(table.rows);
  add_machines(table.rows);
  add_data(table.rows);
  add_cluster(table.rows);
  add_disks_and_clients(table.rows);
  add_kraft(table.rows);
  for (const model::Gap& gap : model::gaps()) table.rows.push_back(gap_row(gap));
  return table;
}

}  // namespace reports
