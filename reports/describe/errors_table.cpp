// The errors that results name: those of model::ErrorCode, and those that a client library makes itself.
#include <array>
#include <utility>

#include "reports/describe/tables.h"

namespace reports {
namespace {

constexpr auto kErrorMeanings = std::to_array<std::pair<const char*, const char*>>({
    {"OFFSET_OUT_OF_RANGE", "The log does not have the asked offset. A consumer then follows auto.offset.reset."},
    {"UNKNOWN_TOPIC_OR_PARTITION", "The broker does not know the partition, or not yet."},
    {"LEADER_NOT_AVAILABLE", "The partition has no leader."},
    {"NOT_LEADER_OR_FOLLOWER",
     "The broker does not lead the partition. The client asks for new metadata, and retries."},
    {"REQUEST_TIMED_OUT",
     "No answer came in time, or the ISR did not copy a write in time. The write may be in the log."},
    {"BROKER_NOT_AVAILABLE", "The controller does not count the broker as alive."},
    {"REPLICA_NOT_AVAILABLE", "The broker has no working replica of the partition."},
    {"MESSAGE_TOO_LARGE", "A batch exceeds the size limit of the client, the topic or the broker."},
    {"STALE_CONTROLLER_EPOCH", "The request came from a controller that has been replaced."},
    {"NETWORK_EXCEPTION", "The connection ended before the answer came. A write may be in the log."},
    {"COORDINATOR_NOT_AVAILABLE", "The group's partition of __consumer_offsets has no leader, or refuses writes."},
    {"NOT_COORDINATOR", "Another broker coordinates the group now."},
    {"NOT_ENOUGH_REPLICAS",
     "The ISR is smaller than min.insync.replicas, so the leader refuses a write with acks=all."},
    {"NOT_ENOUGH_REPLICAS_AFTER_APPEND",
     "The ISR fell below min.insync.replicas after the leader had appended the write."},
    {"INVALID_REQUIRED_ACKS", "The value of acks is not 0, 1 or all."},
    {"ILLEGAL_GENERATION", "The group has rebalanced since the member got its partitions."},
    {"INCONSISTENT_GROUP_PROTOCOL", "The member shares no assignor with its group."},
    {"UNKNOWN_MEMBER_ID", "The coordinator has removed the member, which must join again."},
    {"INVALID_SESSION_TIMEOUT", "session.timeout.ms is outside the limits of the broker."},
    {"REBALANCE_IN_PROGRESS", "The group is rebalancing, so the member must join again."},
    {"UNSUPPORTED_VERSION", "The release or the feature level lacks what the request needs."},
    {"INVALID_REPLICA_ASSIGNMENT", "A reassignment names replicas that cannot be used."},
    {"NOT_CONTROLLER", "The node is not the active controller."},
    {"INVALID_REQUEST", "The request contradicts itself or the receiver's state."},
    {"OUT_OF_ORDER_SEQUENCE_NUMBER", "The leader lacks an earlier batch of this idempotent producer."},
    {"DUPLICATE_SEQUENCE_NUMBER", "The leader has this batch already."},
    {"INVALID_PRODUCER_EPOCH", "The leader has seen a later epoch of this producer."},
    {"OPERATION_NOT_ATTEMPTED", "The receiver did not try the operation."},
    {"KAFKA_STORAGE_ERROR", "The disk of the replica has failed."},
    {"UNKNOWN_PRODUCER_ID", "The leader's log has no batch of this producer."},
    {"FENCED_LEADER_EPOCH", "The sender's leader epoch is older than the receiver's."},
    {"UNKNOWN_LEADER_EPOCH", "The sender's leader epoch is newer than the receiver's."},
    {"STALE_BROKER_EPOCH", "The request belongs to an earlier registration of the broker."},
    {"OFFSET_NOT_AVAILABLE", "A new leader's high watermark has not caught up yet."},
    {"MEMBER_ID_REQUIRED", "A new member must repeat its join with the id that it has just got."},
    {"PREFERRED_LEADER_NOT_AVAILABLE", "The first replica is not alive, or not in the ISR."},
    {"FENCED_INSTANCE_ID", "Another member has taken over this group.instance.id. The error is fatal."},
    {"ELIGIBLE_LEADERS_NOT_AVAILABLE", "No replica may lead the partition."},
    {"ELECTION_NOT_NEEDED", "The partition has the wanted leader already."},
    {"NO_REASSIGNMENT_IN_PROGRESS", "There is no reassignment to cancel."},
    {"INCONSISTENT_VOTER_SET", "The sender or the receiver is not among the expected voters."},
    {"INVALID_UPDATE_VERSION", "An ISR change is based on an old partition epoch."},
    {"SNAPSHOT_NOT_FOUND", "The quorum's leader no longer has the asked snapshot."},
    {"DUPLICATE_BROKER_REGISTRATION", "The session of the broker's previous process has not expired."},
    {"BROKER_ID_NOT_REGISTERED", "The controller has no registration of the broker."},
    {"INELIGIBLE_REPLICA", "The proposed ISR has a broker that is fenced, shutting down or restarted."},
    {"NEW_LEADER_ELECTED", "The ISR change has completed a reassignment that removes the leader."},
    {"INVALID_VOTER_KEY", "The request was meant for another voter, or for an earlier disk of this voter."},
    {"DUPLICATE_VOTER", "The node is a voter already."},
    {"VOTER_NOT_FOUND", "The node is not a voter."},
    {"UNKNOWN_SERVER_ERROR", "The server had an unexpected failure."},
    {"TimeoutException", "The Java producer has given up a record after delivery.timeout.ms or max.block.ms."},
    {"consumer poll timeout has expired",
     "A Java member has not polled for max.poll.interval.ms, and leaves its group."},
    {"_MAX_POLL_EXCEEDED", "A member of librdkafka has not polled for max.poll.interval.ms, and leaves its group."},
    {"_MSG_TIMED_OUT", "librdkafka has given up a record after message.timeout.ms."},
    {"_QUEUE_FULL", "librdkafka refuses a new record, because its queue is full."},
    {"_TRANSPORT", "A connection of librdkafka ended before the answer came."},
});

}  // namespace

Table errors_table() {
  Table table{"errors", "The errors that a result can name.", {}};
  for (const auto& [name, meaning] : kErrorMeanings) table.rows.push_back({name, meaning, ""});
  return table;
}

}  // namespace reports
