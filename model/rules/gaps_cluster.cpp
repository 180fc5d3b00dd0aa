// The gaps that concern a node or the whole cluster.
#include "model/rules/gap_rows.h"
#include "model/rules/rules.h"

namespace model {
namespace {

Gap dead_candidate_gap() {
  return {.id = GapId::dead_candidate,
          .name = "gap-dead-candidate",
          .modes = Modes::kraft,
          .what =
              "A broker learns a quorum epoch from a candidate that then goes down. The leader refuses the broker's "
              "fetches, and neither of them changes its epoch. Pre-vote (KIP-996) makes this rarer.",
          .harm = "The broker is fenced and gets no metadata until the quorum elects again.",
          .evidence = "KafkaRaftClient.maybeHandleCommonResponse",
          .scope = GapScope::node,
          .damages = {Property::node_view},
          .nearby_defect = "broker-stops-reading"};
}

Gap leader_not_asked_gap() {
  return {.id = GapId::leader_not_asked,
          .name = "gap-leader-not-asked",
          .modes = Modes::kraft,
          .is_present = [](const Rules& rules) { return !rules.quorum.observers_return_to_leader; },
          .what =
              "A broker whose fetch of metadata has timed out asks only its bootstrap servers, and the quorum's leader "
              "is not one of them.",
          .harm = "The broker gets no metadata while that voter leads.",
          .evidence = "KafkaRaftClient.pollFollowerAsObserver, KAFKA-19354",
          .scope = GapScope::node,
          .damages = {Property::node_view},
          .repair = [](Rules& rules) { rules.quorum.observers_return_to_leader = true; },
          .nearby_defect = "broker-stops-reading"};
}

Gap no_bootstrap_voter_gap() {
  return {.id = GapId::no_bootstrap_voter,
          .name = "gap-no-bootstrap-voter",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .what = "The quorum has a majority, but controller.quorum.bootstrap.servers names no running voter.",
          .harm = "Brokers do not find the next leader of the quorum, and stay fenced.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "rehearsal gap-no-bootstrap-voter (Kafka 4.4.0)",
          .scope = GapScope::cluster,
          .damages = {Property::node_view},
          .nearby_defect = "broker-stops-reading"};
}

Gap late_registration_gap() {
  return {.id = GapId::late_registration,
          .name = "gap-late-registration",
          .modes = Modes::kraft,
          .what =
              "A late registration gives a broker a new broker epoch that the broker does not know. The registration "
              "comes from an earlier process. Before KAFKA-16952, it can also be a late copy from the same process.",
          .harm =
              "The controller refuses the broker's heartbeats, and every ISR change that names the broker, until the "
              "broker restarts.",
          .evidence = "ClusterControlManager.registerBroker",
          .scope = GapScope::node,
          .damages = {Property::node_view},
          .nearby_defect = "unfences-at-log-end-only"};
}

Gap restart_keeps_leadership_gap() {
  return {.id = GapId::restart_keeps_leadership,
          .name = "gap-restart-keeps-leadership",
          .modes = Modes::kraft,
          .is_present = [](const Rules& rules) { return !rules.kraft.new_incarnation_leaves_isr; },
          .what =
              "A broker registers again before the controller has fenced it. The registration fences the broker but "
              "does not change its partitions.",
          .harm = "A fenced broker leads, or is in an ISR, until it has caught up with the metadata log.",
          .evidence = "ClusterControlManager.registerBroker, KAFKA-18106",
          .scope = GapScope::node,
          .damages = {Property::fencing},
          .repair = [](Rules& rules) { rules.kraft.new_incarnation_leaves_isr = true; },
          .nearby_defect = "fenced-broker-stays-in-isr"};
}

Gap unfenced_while_stopping_gap() {
  return {.id = GapId::unfenced_while_stopping,
          .name = "gap-unfenced-while-stopping",
          .modes = Modes::kraft,
          .what =
              "A late heartbeat unfences a broker that has begun its controlled shutdown. The controller elects the "
              "broker for partitions without a leader.",
          .harm = "A broker that is shutting down leads.",
          .evidence = "ReplicationControlManager.handleBrokerUnfenced",
          .scope = GapScope::node,
          .damages = {Property::fencing},
          .nearby_defect = "isr-admits-inactive"};
}

Gap unseen_restart_gap() {
  return {.id = GapId::unseen_restart,
          .name = "gap-unseen-restart",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !rules.broker_epochs || !rules.requests_name_broker_epoch; },
          .what =
              "The controller compares only broker ids, so it misses a broker that restarts quickly. A new process "
              "also obeys control requests that were meant for the previous process.",
          .harm =
              "The broker gets no partition state. Or it leads in an old epoch without the records that its machine "
              "lost (see gap-reused-epoch).",
          .evidence = "KafkaController's BrokerChange event, KAFKA-7235, fixed by KIP-380",
          .scope = GapScope::node,
          .damages = {Property::node_view},
          .repair = [](Rules& rules) { rules.broker_epochs = rules.requests_name_broker_epoch = true; },
          .nearby_defect = "vacancy-ignored",
          .fixed_by = "KIP-380"};
}

Gap early_control_request_gap() {
  return {.id = GapId::early_control_request,
          .name = "gap-early-control-request",
          .modes = Modes::zookeeper,
          .is_present =
              [](const Rules& rules) { return rules.requests_name_broker_epoch && !rules.accepts_broker_epoch(2, 1); },
          .what =
              "The controller's first requests reach a broker before the broker has learned its new broker epoch from "
              "ZooKeeper. The broker refuses them, and the controller does not repeat them.",
          .harm = "The broker does not learn the controller or its roles until they change again.",
          .evidence = "KAFKA-9839",
          .scope = GapScope::node,
          .damages = {Property::node_view},
          .repair =
              [](Rules& rules) {
                rules.accepts_broker_epoch = [](BrokerEpoch requested, BrokerEpoch own) {
                  return requested == -1 || requested >= own;
                };
              },
          .nearby_defect = "failover-announces-brokers-late"};
}

Gap late_metadata_gap() {
  return {.id = GapId::late_metadata,
          .name = "gap-late-metadata",
          .modes = Modes::zookeeper,
          .what =
              "A network cut delays an UpdateMetadata request on an old connection. The request replaces newer "
              "metadata, because no epoch fences it.",
          .harm =
              "The broker tells clients an old leader. Or it treats a live broker as dead, and neither follows that "
              "broker nor admits it to an ISR.",
          .grade = EvidenceGrade::run,
          .evidence =
              "ReplicaManager.maybeUpdateMetadataCache and makeFollowers; played on Kafka 3.9.1 with a virtual clock",
          .scope = GapScope::node,
          .damages = {Property::replication, Property::write_path, Property::read_path},
          .nearby_defect = "stopped-replica-fetcher"};
}

Gap voter_disk_gap() {
  return {.id = GapId::voter_disk,
          .name = "gap-voter-disk",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .what =
              "The quorum's leader returns with a new disk, and hears of the epoch in which it led. Kafka compares "
              "only node ids.",
          .harm =
              "The process ends. Without kraft.version=1, a voter with a new disk also votes as if it had its log. "
              "That can lose committed metadata, and is reported as a broken invariant.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "KafkaRaftClient.hasConsistentLeader, KIP-853; rehearsal gap-voter-disk (Kafka 4.4.0)",
          .scope = GapScope::node,
          .damages = {Property::voter_state},
          .nearby_defect = "quorum-minority-elects"};
}

Gap restarted_loser_gap() {
  return {.id = GapId::restarted_loser,
          .name = "gap-restarted-loser",
          .modes = Modes::kraft,
          .is_present = [](const Rules& rules) { return rules.quorum.pre_vote; },
          .what =
              "A candidate loses, fetches records from the winner, and restarts in that epoch. Its stored vote makes "
              "it a candidate again, and its request for votes is invalid.",
          .harm = "If a voter that knows no leader answers first, the process ends.",
          .grade = EvidenceGrade::run,
          .evidence = "QuorumState.initialize and KafkaRaftClient.maybeHandleCommonResponse of Kafka 4.4.0",
          .scope = GapScope::node,
          .damages = {Property::voter_state},
          .nearby_defect = "votes-twice"};
}

Gap shared_buffer_gap() {
  return {.id = GapId::shared_buffer,
          .name = "gap-shared-buffer",
          .kind = GapKind::by_design,
          .what = "A producer's buffer.memory is full, and holds records of a partition that takes no writes.",
          .harm = "send() also blocks for the records of healthy partitions.",
          .evidence = "RecordAccumulator has one BufferPool for all partitions",
          .scope = GapScope::node,
          .damages = {Property::write_path},
          .nearby_defect = "leader-refuses-writes"};
}

Gap unused_leader_gap() {
  return {
      .id = GapId::unused_leader,
      .name = "gap-unused-leader",
      .kind = GapKind::by_design,
      .what =
          "A broker's machine has died, and a producer's first request or attempt to connect since then is still open.",
      .harm = "Records wait for that attempt to time out, however long ago the broker was replaced.",
      .evidence = "NetworkClient renews its metadata only after a failure, or after metadata.max.age.ms",
      .scope = GapScope::node,
      .damages = {Property::write_path},
      .nearby_defect = "high-watermark-one-short"};
}

Gap no_rebootstrap_gap() {
  return {
      .id = GapId::no_rebootstrap,
      .name = "gap-no-rebootstrap",
      .kind = GapKind::by_design,
      .what = "Every broker in a client's metadata is down, and the client does not return to its bootstrap servers.",
      .harm =
          "The client waits until one of those brokers returns. metadata.recovery.strategy=rebootstrap ends the wait "
          "at once only if the machines refuse connections, and not if they are silent.",
      .evidence = "NetworkClient.DefaultMetadataUpdater, KIP-899",
      .scope = GapScope::node,
      .damages = {Property::write_path, Property::read_path},
      .nearby_defect = "metadata-keeps-old-leader-epoch"};
}

Gap request_backlog_gap() {
  return {
      .id = GapId::request_backlog,
      .name = "gap-request-backlog",
      .kind = GapKind::by_design,
      .what =
          "A broker answers the requests of a connection in turn. librdkafka sends one request for each partition, "
          "and an answered request has waited for over a second behind five or more others. Or the leader commits "
          "records that a fault has queued, but only after their delivery.timeout.ms.",
      .harm =
          "If requests come as fast as the leader can commit them, the latency stays high without a fault. Every "
          "record can then expire, although the leader appends it.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "rd_kafka_toppar_producer_serve, SocketServer; librdkafka 2.16 with Kafka 3.9.1. The expiring records were "
          "only played with a virtual clock, on that release and its Java producer",
      .scope = GapScope::node,
      .damages = {Property::write_path},
      .nearby_defect = "high-watermark-one-short"};
}

Gap no_delivery_timeout_gap() {
  return {.id = GapId::no_delivery_timeout,
          .name = "gap-no-delivery-timeout",
          .kind = GapKind::by_design,
          .is_present = [](const Rules& rules) { return !rules.batches_have_delivery_timeout; },
          .what =
              "A producer without delivery.timeout.ms retries a batch until its retries are used up, however old the "
              "batch is. The producer's version counts, not the broker's.",
          .harm = "A record can wait for its outcome without a limit.",
          .evidence = "Sender.canRetry before KIP-91",
          .scope = GapScope::node,
          .damages = {Property::expiry},
          .repair = [](Rules& rules) { rules.batches_have_delivery_timeout = true; },
          .nearby_defect = "produce-never-times-out"};
}

Gap no_controller_gap() {
  return {.id = GapId::no_controller,
          .name = "gap-no-controller",
          .kind = GapKind::by_design,
          .what = "ZooKeeper is down, or a majority of the voters is down. A voter with a new disk counts as down.",
          .harm = "No leader, ISR or assignment can change, so writes and reads may stop too.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "KafkaController and QuorumController write every change before they act on it; rehearsal "
              "gap-no-controller (Kafka 4.4.0)",
          .scope = GapScope::cluster,
          .damages = {Property::controller},
          .nearby_defect = "never-gives-up-leader"};
}

Gap removed_leader_gap() {
  return {.id = GapId::removed_leader,
          .name = "gap-removed-leader",
          .modes = Modes::kraft,
          .what =
              "A leader that has written its own removal from the voters does not become a candidate. It also votes "
              "for nobody who lacks that record.",
          .harm =
              "If the leader resigns before a majority has the record, a quorum that needs its vote never has a leader "
              "again.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "QuorumState.transitionToProspective refuses observers; needs kraft.version=1; rehearsal "
              "gap-removed-leader (Kafka 4.4.0, with four voters)",
          .scope = GapScope::cluster,
          .damages = {Property::controller},
          .nearby_defect = "never-gives-up-leader"};
}

Gap added_voter_gap() {
  return {.id = GapId::added_voter,
          .name = "gap-added-voter",
          .modes = Modes::kraft,
          .is_present = [](const Rules& rules) { return rules.quorum.pre_vote; },
          .what =
              "A new voter has not read its own addition when the leader fails. As an observer, it never gives up that "
              "leader, and refuses every pre-vote.",
          .harm = "A quorum that needs this vote has no leader until the new voter or the old leader restarts.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "FollowerState.canGrantVote and KafkaRaftClient.pollFollowerAsObserver; needs kraft.version=1; rehearsal "
              "gap-added-voter (Kafka 4.4.0)",
          .scope = GapScope::cluster,
          .damages = {Property::controller},
          .nearby_defect = "pre-votes-always-refused"};
}

Gap uncommitted_voters_gap() {
  return {
      .id = GapId::uncommitted_voters,
      .name = "gap-uncommitted-voters",
      .kind = GapKind::by_design,
      .modes = Modes::kraft,
      .what = "A change of the voters is in force as soon as it is written, and a majority of the new voters is down.",
      .harm = "The quorum has no leader, although a majority of the committed voters runs.",
      .evidence = "KRaftControlRecordStateMachine.lastVoterSet, KIP-853; needs kraft.version=1",
      .scope = GapScope::cluster,
      .damages = {Property::controller},
      .nearby_defect = "never-gives-up-leader"};
}

Gap late_heartbeat_gap() {
  return {.id = GapId::late_heartbeat,
          .name = "gap-late-heartbeat",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .what = "TCP delivers the heartbeat of a dead process long after a network cut has healed.",
          .harm = "The controller unfences the dead broker for one more session.",
          .evidence = "ReplicationControlManager.processBrokerHeartbeat checks only the broker epoch",
          .scope = GapScope::node,
          .damages = {Property::node_view},
          .nearby_defect = "contacts-not-seeded"};
}

Gap vacancy_missed_gap() {
  return {.id = GapId::vacancy_missed,
          .name = "gap-vacancy-missed",
          .modes = Modes::zookeeper,
          .what =
              "A broker hears that /controller was created, and finds the znode deleted when it looks. The broker does "
              "not start an election.",
          .harm = "If all brokers do that, the cluster has no controller until a broker starts.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "KafkaController.processControllerChange; rehearsal gap-vacancy-missed (Kafka 3.9.1)",
          .scope = GapScope::cluster,
          .damages = {Property::controller},
          .repair = switch_off<GapId::vacancy_missed>,
          .nearby_defect = "vacancy-ignored"};
}

Gap rebalance_waits_gap() {
  return {.id = GapId::rebalance_waits,
          .name = "gap-rebalance-waits",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !rules.rebalances_while_reassigning; },
          .what = "The controller elects no preferred leaders while any partition is being reassigned.",
          .harm = "Leadership stays unbalanced until the reassignment ends.",
          .evidence = "checkAndTriggerAutoLeaderRebalance in KafkaController, KAFKA-10149",
          .scope = GapScope::cluster,
          .damages = {Property::leader_balance},
          .repair = [](Rules& rules) { rules.rebalances_while_reassigning = true; },
          .nearby_defect = "no-preferred-election"};
}

Gap no_connect_timeout_gap() {
  return {.id = GapId::no_connect_timeout,
          .name = "gap-no-connect-timeout",
          .kind = GapKind::by_design,
          .is_present = [](const Rules& rules) { return !rules.connects_time_out; },
          .what =
              "A client's attempt to connect has had no answer for 10 s, and the client waits for the operating "
              "system. The client's version counts, not the broker's.",
          .harm = "The client connects to no other broker for metadata, for about two minutes.",
          .evidence = "NetworkClient.leastLoadedNode and isAnyNodeConnecting, KIP-601",
          .scope = GapScope::node,
          .damages = {Property::write_path, Property::read_path},
          .repair = [](Rules& rules) { rules.connects_time_out = true; },
          .nearby_defect = "metadata-keeps-old-leader-epoch"};
}

Gap fetch_outlasts_timeout_gap() {
  return {
      .id = GapId::fetch_outlasts_timeout,
      .name = "gap-fetch-outlasts-timeout",
      .kind = GapKind::by_design,
      .what =
          "The scenario limits the bandwidth, and a follower closes its connection while the answer to its fetch is "
          "still being transferred.",
      .harm = "If every answer takes longer than replica.socket.timeout.ms, the follower never catches up.",
      .evidence = "NetworkClient.handleTimedOutRequests closes the connection however much of an answer has arrived",
      .scope = GapScope::node,
      .damages = {Property::replication},
      .nearby_defect = "never-rejoins-isr"};
}

Gap expiry_order_gap() {
  return {.id = GapId::expiry_order,
          .name = "gap-expiry-order",
          .what =
              "The retries of a producer without idempotence change the order of its batches. Only the first queued "
              "batch of a partition can expire, and only the first one in flight.",
          .harm = "A batch outlives delivery.timeout.ms until the younger batch before it has gone.",
          .evidence = "RecordAccumulator.reenqueue and expiredBatches; Sender.getExpiredInflightBatches",
          .scope = GapScope::node,
          .damages = {Property::expiry},
          .nearby_defect = "produce-never-times-out"};
}

}  // namespace

std::vector<Gap> cluster_gaps() {
  return {dead_candidate_gap(),
          leader_not_asked_gap(),
          late_registration_gap(),
          restart_keeps_leadership_gap(),
          unfenced_while_stopping_gap(),
          unseen_restart_gap(),
          early_control_request_gap(),
          late_metadata_gap(),
          voter_disk_gap(),
          no_rebootstrap_gap(),
          no_delivery_timeout_gap(),
          no_controller_gap(),
          removed_leader_gap(),
          added_voter_gap(),
          uncommitted_voters_gap(),
          late_heartbeat_gap(),
          vacancy_missed_gap(),
          rebalance_waits_gap(),
          no_connect_timeout_gap(),
          fetch_outlasts_timeout_gap(),
          expiry_order_gap(),
          request_backlog_gap(),
          restarted_loser_gap(),
          shared_buffer_gap(),
          unused_leader_gap(),
          no_bootstrap_voter_gap()};
}

}  // namespace model
