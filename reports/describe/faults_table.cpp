// Faults and operator acts, one row each: what happens, what survives it, what "for" undoes, when it is vacuous.
#include <fmt/format.h>

#include <array>

#include "reports/describe/tables.h"
#include "sim/kernel/plan.h"

namespace reports {
namespace {

using sim::FaultKind;

struct FaultRow {
  FaultKind kind;
  std::string_view what;
  std::string_view undone;   // by "for"; empty: it takes none
  std::string_view vacuous;  // did nothing if...
  std::string_view example;
};

constexpr std::array<FaultRow, sim::kFaultKinds> kFaults{{
    {FaultKind::crash,
     "The process dies at once (SIGKILL). Its memory is lost. The log survives, including unflushed records, because "
     "the operating system has them. The high watermark is restored from its last checkpoint. The machine resets its "
     "connections, and peers see the reset after the data that was already sent. Ephemeral znodes stay until the "
     "session expires.",
     "starts it again", "no process was running", R"j({"at": "10s", "crash": "leader(t-0)", "for": "5s"})j"},
    {FaultKind::power_loss,
     "Like crash, but the machine also disappears from the network. Peers find out through their own time-outs, or "
     "through a reset when they send something after it is back. The log is truncated to what had reached the disk, "
     "and log_lost reports the loss. The disk has what a clean shutdown had flushed, and what was 30 s old at the "
     "operating system's last writeback. Writeback runs every 5 s, whether the process is running, paused or dead. The "
     "checkpointed high watermark is truncated with the log. A machine whose process has ended loses records too.",
     "restores power, and starts the process if the power loss ended it",
     "no process was running and no record was lost", R"j({"at": "60s", "power_loss": "b1", "for": "10s"})j"},
    {FaultKind::stop,
     "SIGTERM: a broker hands its leaderships over (controlled shutdown, with retries), flushes its logs, closes its "
     "session and exits in its own time. A paused broker begins when it resumes.",
     "starts the process again, but not before it has exited", "no process was running",
     R"j({"at": "10s", "stop": "b2"})j"},
    {FaultKind::start,
     "Starts a process that is not running, or waits until a stopping process has exited. A broker whose id is still "
     "registered by the session of its killed "
     "predecessor fails to start and exits.",
     "", "it was already running", R"j({"at": "20s", "start": "b2"})j"},
    {FaultKind::pause,
     "SIGSTOP: the process neither reads nor sends, and no timer fires. The machine still acknowledges TCP and accepts "
     "connections, so peers see a silent node. When the process resumes, it reads everything that arrived within 3 ms, "
     "in order on each connection. Timers that came due meanwhile fire within 6 ms in any order, and a periodic timer "
     "fires once for each missed period. The time-outs of ZooKeeper's client fire 4 to 8 ms after resuming, when "
     "everything that arrived has been read.",
     "resumes it", "no message or timer was held back", R"j({"at": "10s", "pause": "controller", "for": "25s"})j"},
    {FaultKind::resume, "SIGCONT: a paused process resumes, as at the end of a pause.", "", "it was not paused",
     R"j({"at": "35s", "resume": "b1"})j"},
    {FaultKind::cut,
     "Packets between two sides are lost, both ways or only from the first side to the second. Connections stay open "
     "until one end times out. Messages sent into the cut wait at the sender. In a one-way cut, data in the other "
     "direction arrives, but its acknowledgements do not, so after 200 ms or ten messages the sender stalls as well. "
     "New connections need both ways.",
     "heals it, and stalled messages arrive with the sender's next retransmission (200 ms after the first loss, "
     "doubling)",
     "no message was stalled",
     R"j({"at": "10s", "cut": [["b1"], ["zookeeper", "b2"]], "one_way": true, "for": "5s"})j"},
    {FaultKind::heal, "Ends every cut, delay and loss, or those between two sides.", "", "there was none",
     R"j({"at": "20s", "heal": "all"})j"},
    {FaultKind::delay,
     "Each packet between two sides, or between one side and everybody else, takes longer by \"by\", give or take "
     "\"jitter\", drawn uniformly, in one or both directions. Each direction of a connection keeps its order, so a "
     "packet that would overtake waits. Several delays add up.",
     "ends it; packets in flight keep their delay", "no packet took that path",
     R"j({"at": "10s", "delay": [["b1"], ["b2"]], "by": "100ms", "jitter": "20ms", "for": "10s"})j"},
    {FaultKind::lose,
     "Some of the packets between two sides, or between one side and everybody else, are lost. A message is one "
     "packet. A lost packet is sent again after 200 ms, then at doubling intervals, and may be lost again; later "
     "packets on the same connection wait for it. A lost attempt to connect is repeated every second. Acknowledgements "
     "are never lost.",
     "ends it; lost packets arrive with their next retransmission", "no packet was lost",
     R"j({"at": "10s", "lose": "b1", "ratio": "10%", "one_way": true, "for": "10s"})j"},
    {FaultKind::reset,
     "Tears down the open connections between two sides, or between one side and everybody else. Messages in flight "
     "are lost. Both ends are notified at once, after the messages that a paused process had already received. They "
     "may connect again.",
     "", "no connection was open between them", R"j({"at": "10s", "reset": [["b1"], ["b2"]]})j"},
    {FaultKind::wipe,
     "A broker's disk is replaced by an empty disk. Logs, leader epochs and checkpointed high watermarks are gone, and "
     "log_lost reports the loss. A process that is running there crashes first.",
     "starts the process again if the wipe ended it", "the disk was empty and no process was running",
     R"j({"at": "10s", "wipe": "b3", "for": "5s"})j"},
    {FaultKind::slow_disk,
     "Disk writes take effect later. This affects ZooKeeper transactions and appends from produce requests or fetch "
     "responses. Either \"by\" is added to each write, give or take \"jitter\", or its own time is multiplied by "
     "\"factor\". Writes of different connections do not queue behind each other.",
     "ends it", "there was no write", R"j({"at": "10s", "slow_disk": "zookeeper", "by": "500ms", "for": "10s"})j"},
    {FaultKind::clock_rate,
     "The clock of a node's machine runs fast or slow, 10% to 1000%. Its timers fire earlier or later, including "
     "timers that are already set. The durations that it measures (a follower's lag, a session's silence) scale too. "
     "The clock never jumps, and restarting the process does not correct it. TCP is not affected.",
     "sets the rate to 100%; the clock keeps the offset that it has gained", "it moved no timer",
     R"j({"at": "10s", "clock_rate": "b1", "rate": "110%", "for": "60s"})j"},
    {FaultKind::expire_session,
     "ZooKeeper ends a broker's session at once, as if it had expired. Its ephemeral znodes are deleted in one "
     "transaction, watches fire, and the connection is closed. The broker finds out when it connects again.",
     "", "it had no session", R"j({"at": "10s", "expire_session": "controller"})j"},
    {FaultKind::elect,
     "kafka-leader-election: asks the controller to elect the preferred leader of a partition, or with \"type\": "
     "\"unclean\" any live replica if there is no leader.",
     "", "nobody was controller", R"j({"at": "10s", "elect": "t-0", "type": "unclean"})j"},
    {FaultKind::move_controller,
     "Deletes /controller, so that the brokers elect again while the old controller's session is still open.", "",
     "nobody was controller", R"j({"at": "10s", "move_controller": true})j"},
    {FaultKind::create_topic, "Creates a topic of the scenario at that moment instead of during the boot.", "",
     "ZooKeeper was not running", R"j({"at": "10s", "create_topic": "t"})j"},
    {FaultKind::alter_config,
     "kafka-configs: changes min.insync.replicas, unclean.leader.election.enable or the throttled replicas of a topic. "
     "ZooKeeper stores it and a notification; each broker uses the old value until it has read the new one, which "
     "topic_config_applied reports. The controller reads the setting when it elects, and elects at once where unclean "
     "election was allowed for a partition without a leader.",
     "", "ZooKeeper was not running", R"j({"at": "10s", "alter_config": "t", "config": {"min.insync.replicas": 2}})j"},
    {FaultKind::reassign,
     "kafka-reassign-partitions: asks the controller to move a partition to the brokers in \"to\", one or a list, the "
     "preferred leader first. Old and new replicas are assigned until every new replica is in the ISR. Then a new "
     "replica leads, and the removed replicas delete their logs, which replica_deleted reports. ZooKeeper stores each "
     "stage (assignment_changed), so that another controller can continue; a later reassignment replaces one under "
     "way. The controller refuses a new replica whose broker is dead (reassignment_refused). With \"throttle\": "
     "\"10MB/s\" the old replicas send, and the new replicas receive, at that rate for each broker.",
     "", "nobody was controller", R"j({"at": "10s", "reassign": "t-0", "to": ["b2", "b3"]})j"},
    {FaultKind::add_voter,
     "KRaft mode with kraft.version 1: kafka-metadata-quorum add-controller. A controller that runs, and has read the "
     "metadata log, votes from now on (KIP-853).",
     "", "nobody was controller", R"j({"at": "10s", "add_voter": "c4"})j"},
    {FaultKind::remove_voter,
     "KRaft mode with kraft.version 1: kafka-metadata-quorum remove-controller. A controller no longer votes, "
     "even if it is the active one.",
     "", "nobody was controller", R"j({"at": "10s", "remove_voter": "c1"})j"},
    {FaultKind::throttle,
     "kafka-configs: sets leader.replication.throttled.rate and follower.replication.throttled.rate of every broker; "
     "\"none\" lifts them. They apply to the replicas that a topic names in leader.replication.throttled.replicas and "
     "follower.replication.throttled.replicas, or that a throttled reassignment has named.",
     "", "no replica is named", R"j({"at": "10s", "throttle": "10MB/s"})j"},
}};

}  // namespace

Table faults_table() {
  Table table{"faults",
              "The faults that a scenario can inject. A fault happens \"at\" a time, or \"when\" a fact is emitted or "
              "a state becomes true. \"when\" also sees the boot, before 0 s, unless \"since\" names a later time. A "
              "fault without any effect makes the run vacuous.",
              {}};
  for (const FaultRow& row : kFaults) {
    const std::string undone = row.undone.empty() ? "Takes no \"for\"." : fmt::format("\"for\" {}.", row.undone);
    table.rows.push_back({std::string(sim::name_of(row.kind)), std::string(row.what),
                          fmt::format("{} Vacuous if {}. Example: {}", undone, row.vacuous, row.example)});
  }
  return table;
}

}  // namespace reports
