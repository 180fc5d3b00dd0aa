package org.apache.kafka.raft;

import com.fasterxml.jackson.databind.JsonNode;
import fencepost.Reflection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Converts between the lines of a transcript and Kafka's messages. In a transcript, node 0 means no node. */
final class RaftMessages {
    private static final String TOPIC = Disk.PARTITION.topic();

    private RaftMessages() {
    }

    static ApiMessage request(JsonNode line) {
        int from = line.get("from").asInt();
        int epoch = line.get("epoch").asInt();
        int end = line.path("end").asInt();
        int lastEpoch = line.path("last-epoch").asInt();
        String kind = line.get("do").asText();
        switch (kind) {
            case "vote", "pre-vote": {
                var partition = new VoteRequestData.PartitionData().setLastOffset(end).setLastOffsetEpoch(lastEpoch);
                for (String sender : List.of("setCandidate", "setReplica")) {
                    Reflection.set(partition, sender + "Id", from);
                    Reflection.set(partition, sender + "Epoch", epoch);
                }
                Reflection.set(partition, "setPreVote", kind.equals("pre-vote"));
                return new VoteRequestData().setVoterId(1).setTopics(
                    List.of(new VoteRequestData.TopicData().setTopicName(TOPIC).setPartitions(List.of(partition))));
            }
            case "begin-epoch":
                return RaftUtil.singletonBeginQuorumEpochRequest(Disk.PARTITION, null, epoch, from, RealVoter.endpoints(from),
                    ReplicaKey.of(1, ReplicaKey.NO_DIRECTORY_ID));
            case "end-epoch": {
                List<ReplicaKey> successors = new ArrayList<>();
                line.get("successors").forEach(id -> successors.add(ReplicaKey.of(id.asInt(), ReplicaKey.NO_DIRECTORY_ID)));
                return RaftUtil.singletonEndQuorumEpochRequest(Disk.PARTITION, null, epoch, from, successors);
            }
            default:
                return RaftUtil.singletonFetchRequest(Disk.PARTITION, Uuid.METADATA_TOPIC_ID,
                        partition -> partition.setCurrentLeaderEpoch(epoch).setFetchOffset(end).setLastFetchedEpoch(lastEpoch))
                    .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(from));
        }
    }

    static ApiMessage response(ApiMessage request, JsonNode line) {
        Errors error = Errors.valueOf(line.get("error").asText().toUpperCase(Locale.ROOT));
        int epoch = line.get("epoch").asInt();
        int leader = line.get("leader").asInt() == 0 ? -1 : line.get("leader").asInt();
        Endpoints endpoints = leader < 0 ? Endpoints.empty() : RealVoter.endpoints(leader);
        short version = request.highestSupportedVersion();
        if (request instanceof VoteRequestData) {
            return RaftUtil.singletonVoteResponse(RealVoter.LISTENER, version, Errors.NONE, Disk.PARTITION, error, epoch, leader,
                line.path("granted").asBoolean(), endpoints);
        }
        if (request instanceof BeginQuorumEpochRequestData) {
            return RaftUtil.singletonBeginQuorumEpochResponse(RealVoter.LISTENER, version, Errors.NONE, Disk.PARTITION, error,
                epoch, leader, endpoints);
        }
        if (request instanceof EndQuorumEpochRequestData) {
            return RaftUtil.singletonEndQuorumEpochResponse(RealVoter.LISTENER, version, Errors.NONE, Disk.PARTITION, error,
                epoch, leader, endpoints);
        }
        long offset = ((FetchRequestData) request).topics().get(0).partitions().get(0).fetchOffset();
        return RaftUtil.singletonFetchResponse(RealVoter.LISTENER, version, Disk.PARTITION, Uuid.METADATA_TOPIC_ID, Errors.NONE,
            leader, endpoints, partition -> {
                partition.setErrorCode(error.code()).setHighWatermark(line.path("high-watermark").asLong(-1));
                partition.currentLeader().setLeaderEpoch(epoch).setLeaderId(leader);
                Reflection.set(partition, "setRecords", Disk.records(offset, epoch, line.path("records").asInt()));
            });
    }

    /** The name of a request, as in the `do` of a line. */
    static String kind(ApiMessage request) {
        if (request instanceof VoteRequestData vote) {
            Object preVote = Reflection.field(vote.topics().get(0).partitions().get(0), VoteRequestData.PartitionData.class,
                "preVote");
            return Boolean.TRUE.equals(preVote) ? "pre-vote" : "vote";
        }
        if (request instanceof BeginQuorumEpochRequestData) return "begin-epoch";
        return request instanceof EndQuorumEpochRequestData ? "end-epoch" : "fetch";
    }

    static String describe(ApiMessage response) {
        if (response instanceof VoteResponseData vote) {
            var got = vote.topics().get(0).partitions().get(0);
            return describe(got.errorCode(), got.leaderEpoch(), got.leaderId()) + (got.voteGranted() ? " granted" : "");
        }
        if (response instanceof BeginQuorumEpochResponseData begin) {
            var got = begin.topics().get(0).partitions().get(0);
            return describe(got.errorCode(), got.leaderEpoch(), got.leaderId());
        }
        if (response instanceof EndQuorumEpochResponseData end) {
            var got = end.topics().get(0).partitions().get(0);
            return describe(got.errorCode(), got.leaderEpoch(), got.leaderId());
        }
        var got = ((FetchResponseData) response).responses().get(0).partitions().get(0);
        String text = describe(got.errorCode(), got.currentLeader().leaderEpoch(), got.currentLeader().leaderId());
        if (got.errorCode() == Errors.NONE.code()) text += " high-watermark " + got.highWatermark();
        return got.divergingEpoch().epoch() < 0 ? text : text + " diverges at " + got.divergingEpoch().endOffset();
    }

    private static String describe(short error, int epoch, int leader) {
        return Errors.forCode(error).name().toLowerCase(Locale.ROOT) + " epoch " + epoch + " leader " + Math.max(0, leader);
    }
}
