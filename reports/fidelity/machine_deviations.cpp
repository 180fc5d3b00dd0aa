// The deviations of networks and machines.
#include <fmt/format.h>

#include "model/config.h"
#include "model/data/backoff.h"
#include "reports/fidelity/deviation_rows.h"
#include "reports/text/words.h"
#include "sim/kernel/delays.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/writeback.h"
#include "sim/run/fidelity/conditions.h"

namespace reports::fidelity {
namespace {

std::string time_range(model::Duration least, model::Duration most) {
  return fmt::format("{} to {}", short_seconds(least), short_seconds(most));
}

void add_network(std::vector<Deviation>& rows) {
  const sim::LinkSettings links;
  rows.push_back(
      {"network",
       fmt::format("A message takes {} each way, drawn uniformly; each direction of a connection keeps its order. "
                   "Router queues and packets are not modelled.",
                   time_range(links.latency_min, links.latency_max)),
       "Races between nodes are real. Throughput has no limit unless the cluster has \"network\" or \"disk\".",
       LimitCondition{sim::fidelity::needs_bandwidth,
                      "a broker without \"network\" carries an estimated 125 MB/s, or 1 GB of stored records is copied "
                      "without a bandwidth or a throttle",
                      "Bandwidth has no limit here. Give the cluster a \"network\" and a \"disk\"."}});
  rows.push_back({"tcp-retransmission",
                  fmt::format("Messages that a cut stalls arrive after the cut with the sender's next retransmission: "
                              "{} after the first loss, doubling up to {}, each up to an eighth late.",
                              short_seconds(links.retransmit_first), short_seconds(links.retransmit_max)),
                  "After a long cut a connection may stay silent for longer than the cut has lasted, as with Linux.",
                  kFollowsLinux});
  rows.push_back(
      {"tcp-connect",
       fmt::format(
           "A connection attempt into a cut is repeated every {}, {} times, then at doubling intervals, each up "
           "to a sixteenth late.",
           short_seconds(links.syn_retry), links.syn_linear),
       "As Linux does with tcp_syn_linear_timeouts.", kFollowsLinux});
  rows.push_back(
      {"tcp-acknowledgements",
       "While one direction is cut, the other direction delivers until its first retransmission is due or ten messages "
       "are unacknowledged, then waits; the first message that gets through the healed direction releases it.",
       "A cut of one direction soon silences both, as with Linux; windows and congestion are not modelled otherwise.",
       kFollowsLinux});
  rows.push_back(
      {"tcp-half-open",
       "A peer that vanishes behind a cut is noticed only by Kafka's and ZooKeeper's time-outs; TCP's "
       "keep-alives and limits are ignored.",
       "Kafka's own time-outs are shorter than TCP's, so they come first in practice.",
       LimitCondition{sim::fidelity::outlasts_tcp,
                      "a client's request timeout and a cut of that client both exceed 15 minutes",
                      "Linux gives up a silent connection after about 15 minutes, but the model keeps waiting."}});
  rows.push_back({"connection-backoff",
                  "After a lost connection brokers try again at intervals of 50 to 100 ms, without the jitter and "
                  "growth of Kafka's reconnect back-off. The time-out of an attempt grows as in Kafka.",
                  "Recordings show no difference; a producer's back-off is Kafka's.", kBelowTimeouts});
  rows.push_back(
      {"rebootstrap-trigger",
       "A client returns to its bootstrap servers only if all its brokers are backing off. It ignores "
       "metadata.recovery.rebootstrap.trigger.ms (KIP-1102).",
       "A client that knows only silent machines can wait for longer than a real one.",
       LimitCondition{sim::fidelity::outlasts_rebootstrap_trigger,
                      "a client with the strategy rebootstrap knows only dead brokers for more than 4 minutes",
                      "Since Kafka 4.0, a real client returns to its bootstrap servers after 5 minutes without "
                      "metadata."}});
  rows.push_back({"producer-start",
                  "A producer hands over its first record when its process starts; a real producer waits for classes "
                  "to load and then catches up with about ten records at once.",
                  "A producer behaves differently in its first half second.", kBelowTimeouts});
  rows.push_back({"records-in-turn", "A producer uses its keys in turn, at a steady rate.",
                  "No key is more frequent than another, unless the list of keys repeats it.",
                  NoCondition("The scenario states its workload.")});
  rows.push_back(
      {"connect-before-2.7",
       fmt::format("A client without KIP-601 gives up a connection attempt after {}, as Linux does. Brokers "
                   "use socket.connection.setup.timeout.ms in every version.",
                   short_seconds(model::kTcpConnectTimeout)),
       "An old broker repeats an attempt earlier than a real one, which waits for its socket timeout.",
       LimitCondition{
           sim::fidelity::reconnects_old_broker,
           "a cut between brokers before 2.7 heals after a fetch and the next connection attempt have timed out",
           "A real broker of this release may reconnect at another time after the cut."}});
}

void add_disturbances(std::vector<Deviation>& rows) {
  rows.push_back({"packet-loss",
                  "A message is one packet, lost as a whole; its sender repeats it after its retransmission time-out. "
                  "Linux often notices earlier, from the packets that arrive after it.",
                  "Loss costs more time here than on a busy connection.",
                  LimitCondition{sim::fidelity::waits_during_packet_loss, "clients wait while a link loses packets",
                                 "Linux often repairs a lost packet sooner, so real waits may be shorter."}});
  rows.push_back(
      {"slow-disk",
       "A slow disk delays each write independently; writes of different connections overlap. A quorum "
       "member that changes its state by itself, as a candidate does, waits for that write.",
       "A single flusher's queue cannot build up.",
       LimitCondition{sim::fidelity::crowds_slow_disk, "more than 8 producers write to a broker with a slow disk",
                      "Writes to a slow disk do not queue here, so real waits may be longer."}});
  rows.push_back(
      {"page-cache",
       fmt::format(
           "Records reach the disk with a clean shutdown, or when they are {} old at the machine's next writeback, "
           "which runs every {} at its own phase. Linux tracks the age of files instead, and then writes a whole file.",
           short_seconds(model::microseconds(sim::Writeback::kDirtyFor)),
           short_seconds(model::microseconds(sim::Writeback::kWakesEvery))),
       "A power loss destroys the records of the last 30 to 35 s. On a real machine it destroys at most the last 35 "
       "s.",
       NoCondition("The model shows about the worst case of a real machine.")});
  rows.push_back({"config-changes",
                  "ZooKeeper mode: upon a notification a broker reads the configuration of every topic, not only the "
                  "topic that the notification names; notifications are never deleted.",
                  "Brokers learn of a change at the same time as with Kafka.", kSameResult});
  rows.push_back(
      {"control-request-timeout",
       "ZooKeeper mode: the controller sends a request again after controller.socket.timeout.ms. Kafka waits "
       "for request.timeout.ms, and uses the other setting only while it connects.",
       "The model differs only if the two settings differ; both are 30 s by default.",
       LimitCondition{
           sim::fidelity::times_out_control_request,
           "the two settings differ, and a broker is paused or cut off for the shorter time",
           "A real controller repeats a request after request.timeout.ms, not controller.socket.timeout.ms."}});
}

void add_machines(std::vector<Deviation>& rows) {
  const sim::LinkSettings links;
  rows.push_back(
      {"processing",
       fmt::format("A request takes {} before it has an effect; LeaderAndIsr, UpdateMetadata and StopReplica {}; a "
                   "write of ZooKeeper {}.",
                   time_range(links.request_min, links.request_max), time_range(links.control_min, links.control_max),
                   time_range(links.zk_write_min, links.zk_write_max)),
       "Measured on an idle cluster of three brokers; load does not slow them down.",
       LimitCondition{sim::fidelity::loses_crowded_broker,
                      "a broker with more than 4,000 replicas is down, paused or cut off",
                      "Load slows no server here, so a real failover of this many partitions may take longer."}});
  rows.push_back(
      {"timing-tail",
       fmt::format(
           "Peers learn of a killed process up to {} late. Once in every {}, a leader's answers to a follower stall "
           "for up to {}, and die with the leader. Both times are drawn uniformly. No other message has a tail.",
           short_seconds(links.exit_max), short_seconds(model::microseconds(sim::kStallPeriodUs)),
           short_seconds(links.stall_max)),
       "A leader's crash can reorder or lose records with acks=1. Real producers on a machine with two cores saw the "
       "disconnect after 16 to 35 ms. The stalls are an estimate, so the share of seeds with a loss predicts no real "
       "rate.",
       NoCondition("The tail decides which seeds show a harm, so use --seeds.")});
  rows.push_back(
      {"served-connections",
       "Under serve, a real client can connect to a broker behind a cut, and its first request then waits. "
       "Brokers give real consumers no fetch sessions.",
       "Such a client may run into its request timeout instead of its connection timeout.",
       LimitCondition{sim::fidelity::connects_through_cut, "the application connects to a broker behind a cut",
                      "The application connected through a cut. A real attempt would wait or time out."}});
  rows.push_back(
      {"other-partitions",
       fmt::format(
           "ZooKeeper mode: each partition beyond the first 100, and each of \"other_partitions\", costs a new "
           "controller {} before it acts, and every broker {} in the LeaderAndIsr and in the UpdateMetadata that "
           "follow. The \"other_partitions\" have no other effect, and a broker that comes back is not told of them.",
           short_seconds(model::OtherPartitions{}.read), short_seconds(links.control_per_partition)),
       "The controller's cost was measured for Kafka 1.1, and earlier versions took twice as long. The brokers' cost "
       "is an estimate. docs/evidence/failover.md has the sources.",
       LimitCondition{sim::fidelity::ignores_other_partitions,
                      "a broker is down, paused or cut off in a cluster with at least 10,000 \"other_partitions\"",
                      "The \"other_partitions\" need no new leaders here, so a real failover may take longer."}});
}

void add_starts_and_clocks(std::vector<Deviation>& rows) {
  const model::StartupTimes startup;
  rows.push_back(
      {"start-up",
       fmt::format("A broker opens its session {} after its start, registers {} later, and checks its ISRs for the "
                   "first time {} after the session.",
                   time_range(startup.connect_min, startup.connect_max),
                   time_range(startup.register_min, startup.register_max),
                   time_range(startup.isr_check_min, startup.isr_check_max)) +
           fmt::format(" It looks up the settings of its first log {} late, which moves its pings to ZooKeeper.",
                       time_range(startup.first_log_min, startup.first_log_max)) +
           fmt::format(" In KRaft mode it is ready to be unfenced {} after it has published the metadata and the "
                       "controller has found it caught up; a controller asks others {} after it has joined the quorum, "
                       "and answers {} after.",
                       time_range(startup.ready_min, startup.ready_max),
                       time_range(startup.quorum_ask_min, startup.quorum_ask_max),
                       time_range(startup.quorum_serve_min, startup.quorum_serve_max)),
       "These are the times of a small machine.",
       NoCondition("Every restart depends on these times. Lengthen the fault to simulate a slower start.")});
  rows.push_back({"disk",
                  "Appends are visible at once and a flush takes no time, unless a fault slows the disk. A disk does "
                  "not fill by itself.",
                  "A crash keeps what was appended, as the page cache of a running machine does.",
                  NoCondition("A scenario states no capacity; fail_disk simulates a full disk.")});
  rows.push_back({"clocks", "All nodes share one virtual clock; clock_rate makes a node's timers run faster or slower.",
                  "Clocks never jump; a pause stops a process, never its clock.", kNotExpressible});
}

}  // namespace

std::vector<Deviation> machine_deviations() {
  std::vector<Deviation> rows;
  add_network(rows);
  add_disturbances(rows);
  add_machines(rows);
  add_starts_and_clocks(rows);
  return rows;
}

}  // namespace reports::fidelity
