package kafka.controller;

import kafka.api.LeaderAndIsr;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractControlRequest;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The notation of states and requests in a transcript (README.md). */
final class ZkTexts {
    /** The transcript's partitions 0 to 2. Kafka resumes reassignments in this order, which is their hash order. */
    static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("t", 1), new TopicPartition("t", 0), new TopicPartition("u", 0));

    private ZkTexts() {
    }

    static List<Integer> ids(Seq<Object> brokers) {
        return CollectionConverters.asJava(brokers).stream().map(Integer.class::cast).collect(Collectors.toList());
    }

    static String list(List<Integer> ids) {
        return ids.toString().replace(" ", "");
    }

    static String error(Errors error) {
        return error.name().toLowerCase(Locale.ROOT);
    }

    static String name(TopicPartition partition) {
        return "p" + PARTITIONS.indexOf(partition);
    }

    static String state(int leader, int leaderEpoch, int partitionEpoch, List<Integer> isr) {
        return " L" + Math.max(leader, 0) + " e" + leaderEpoch + " v" + partitionEpoch + " " + list(isr);
    }

    static String state(LeaderIsrAndControllerEpoch stored) {
        LeaderAndIsr state = stored.leaderAndIsr();
        return state(state.leader(), state.leaderEpoch(), state.partitionEpoch(), ids(state.isr()))
                + " c" + stored.controllerEpoch();
    }

    static String assignment(ReplicaAssignment stored) {
        return " of " + list(ids(stored.replicas())) + " +" + list(ids(stored.addingReplicas()))
                + " -" + list(ids(stored.removingReplicas()));
    }

    static String request(AbstractControlRequest request) {
        String head = "b" + request.controllerId() + " c" + request.controllerEpoch() + " " + request.apiKey().name;
        List<String> items = new ArrayList<>();
        if (request instanceof LeaderAndIsrRequest roles) {
            roles.partitionStates().forEach(p -> items.add(name(new TopicPartition(p.topicName(), p.partitionIndex()))
                    + state(p.leader(), p.leaderEpoch(), p.partitionEpoch(), p.isr()) + " c" + p.controllerEpoch()
                    + " of " + list(p.replicas()) + (p.isNew() ? " new" : "")));
        } else if (request instanceof UpdateMetadataRequest update) {
            head += " " + list(update.liveBrokers().stream().map(broker -> broker.id()).sorted().toList());
            update.partitionStates().forEach(p -> items.add(name(new TopicPartition(p.topicName(), p.partitionIndex()))
                    + state(p.leader(), p.leaderEpoch(), p.zkVersion(), p.isr()) + " of " + list(p.replicas())));
        } else {
            ((StopReplicaRequest) request).partitionStates().forEach((partition, p) ->
                    items.add(name(partition) + " e" + p.leaderEpoch() + (p.deletePartition() ? " delete" : "")));
        }
        return head + items.stream().sorted().map(item -> "; " + item).collect(Collectors.joining());
    }
}
