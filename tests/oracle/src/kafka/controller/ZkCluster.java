package kafka.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import kafka.api.LeaderAndIsr;
import kafka.cluster.Broker;
import kafka.zk.BrokerInfo;
import kafka.zookeeper.AsyncRequest;
import kafka.zookeeper.MultiRequest;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractControlRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.common.MetadataVersion;
import scala.Option;
import scala.collection.Seq;
import scala.runtime.BoxedUnit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;

import static kafka.controller.ZkTexts.PARTITIONS;
import static scala.jdk.javaapi.CollectionConverters.asJava;
import static scala.jdk.javaapi.CollectionConverters.asScala;

/** Applies the operations of one history to the controllers of a cluster, and records their outcomes. */
final class ZkCluster {
    /** The controller of each registered broker. */
    final Map<Integer, RealZkController> running = new TreeMap<>();
    /** The partitions' states and assignments in ZooKeeper. */
    Map<TopicPartition, LeaderIsrAndControllerEpoch> states = Map.of();
    Map<TopicPartition, ReplicaAssignment> assignments = Map.of();

    private final LocalZooKeeper zookeeper;
    private final Map<Integer, Long> brokerEpochs = new HashMap<>();
    private final List<String> requests = new ArrayList<>();
    private final Map<Integer, List<Integer>> received = new TreeMap<>();
    private ObjectNode line;
    private int writes;
    private int roundTrips;

    ZkCluster(LocalZooKeeper zookeeper) {
        this.zookeeper = zookeeper;
        zookeeper.reset();
        zookeeper.afterRoundTrip = this::afterRoundTrip;
    }

    /** Returns the broker in /controller, or 0. */
    int holder() {
        Option<Object> id = zookeeper.admin.getControllerId();
        return id.isEmpty() ? 0 : (Integer) id.get();
    }

    /** Performs the operation, and adds the outcome to its members. */
    void apply(ObjectNode operation) {
        line = operation;
        writes = 0;
        roundTrips = 0;
        requests.clear();
        received.clear();
        perform(operation);
        if (writes < line.path("after-write").asInt()) line.remove(List.of("after-write", "meanwhile"));
        requests.forEach(request -> line.withArray("requests").add(request));
        received.forEach((to, numbers) -> numbers.forEach(line.withObject("/to").withArray(to.toString())::add));
        if (roundTrips > 0) line.put("round-trips", roundTrips);
        running.forEach((id, controller) -> {
            if (controller.kafka.isActive()) line.withArray("active").add(id);
        });
    }

    /** Ends the threads of the controllers' schedulers. */
    void close() {
        running.values().forEach(controller -> controller.kafka.process(Expire$.MODULE$));
    }

    private void perform(JsonNode operation) {
        int broker = operation.path("broker").asInt();
        switch (operation.get("do").asText()) {
            case "start" -> start(broker);
            case "crash" -> crash(broker);
            default -> running.get(operation.get("at").asInt()).kafka.process(prepare(operation));
        }
    }

    private void start(int id) {
        Broker broker = new Broker(id, "unused", 1, new ListenerName("PLAINTEXT"), SecurityProtocol.PLAINTEXT);
        BrokerInfo info = BrokerInfo.apply(broker, MetadataVersion.latestProduction(), -1);
        brokerEpochs.put(id, zookeeper.admin.registerBroker(info));
        running.put(id, new RealZkController(id, zookeeper.observed, this::sent));
    }

    private void crash(int id) {
        if (holder() == id) zookeeper.delete("/controller");
        zookeeper.delete("/brokers/ids/" + id);
        running.remove(id).kafka.process(Expire$.MODULE$);
    }

    /** Makes the operation's change in ZooKeeper, and returns the event for the controller. */
    private ControllerEvent prepare(JsonNode operation) {
        TopicPartition partition = PARTITIONS.get(operation.path("partition").asInt());
        return switch (operation.get("do").asText()) {
            case "take-over" -> {
                zookeeper.delete("/controller");
                yield Reelect$.MODULE$;
            }
            case "see-controller" -> ControllerChange$.MODULE$;
            case "see-brokers" -> BrokerChange$.MODULE$;
            case "rebalance" -> AutoPreferredReplicaLeaderElection$.MODULE$;
            case "create" -> create(partition, operation.get("replicas"));
            case "allow-unclean" -> allowUnclean(partition.topic());
            case "elect" -> new ReplicaLeaderElection(Option.apply(asScala(Set.of(partition))),
                    operation.has("unclean") ? ElectionType.UNCLEAN : ElectionType.PREFERRED,
                    AdminClientTriggered$.MODULE$, result -> BoxedUnit.UNIT);
            case "reassign" -> reassign(partition, operation.get("replicas"));
            case "stop" -> stop(operation);
            case "alter-partition" -> alterPartition(partition, operation);
            default -> throw new IllegalArgumentException(operation.toString());
        };
    }

    private ControllerEvent create(TopicPartition first, JsonNode replicas) {
        Map<TopicPartition, Seq<Object>> assignment = new HashMap<>();
        int number = PARTITIONS.indexOf(first);
        for (JsonNode each : replicas) assignment.put(PARTITIONS.get(number++), brokers(each));
        zookeeper.admin.createTopicAssignment(first.topic(), Option.apply(topicId(first)), asScala(assignment));
        return TopicChange$.MODULE$;
    }

    private ControllerEvent allowUnclean(String topic) {
        Properties settings = new Properties();
        settings.put("unclean.leader.election.enable", "true");
        zookeeper.admin.setOrCreateEntityConfigs("topics", topic, settings);
        return new TopicUncleanLeaderElectionEnable(topic);
    }

    private ControllerEvent reassign(TopicPartition partition, JsonNode target) {
        return new ApiPartitionReassignment(asScala(Map.of(partition, Option.apply(brokers(target)))),
                result -> got(ZkTexts.error(result.fold(each -> each.apply(partition).error(), all -> all.error()))));
    }

    private ControllerEvent stop(JsonNode operation) {
        return new ControlledShutdown(operation.get("broker").asInt(), brokerEpoch(operation), result -> {
            if (result.isFailure()) return got(ZkTexts.error(Errors.forException(result.failed().get())));
            return got("none "
                    + ZkTexts.list(asJava(result.get()).stream().map(PARTITIONS::indexOf).sorted().toList()));
        });
    }

    private ControllerEvent alterPartition(TopicPartition partition, JsonNode operation) {
        List<Integer> isr = ZkTexts.ids(brokers(operation.get("isr")));
        var item = new AlterPartitionRequestData.PartitionData().setPartitionIndex(partition.partition())
                .setLeaderEpoch(operation.get("epoch").asInt()).setPartitionEpoch(operation.get("change").asInt())
                .setNewIsr(isr);
        // The model of ZooKeeper mode has no recovery state, so no request changes only that state.
        LeaderAndIsr stored = states.get(partition).leaderAndIsr();
        if (isr.equals(ZkTexts.ids(stored.isr()))) item.setLeaderRecoveryState(stored.leaderRecoveryState().value());
        var topic = new AlterPartitionRequestData.TopicData().setTopicId(topicId(partition));
        var request = new AlterPartitionRequestData().setBrokerId(operation.get("broker").asInt())
                .setBrokerEpoch(brokerEpoch(operation)).setTopics(List.of(topic.setPartitions(List.of(item))));
        return new AlterPartitionReceived(request, (short) 2, response -> got(textOf(response)));
    }

    private static String textOf(AlterPartitionResponseData response) {
        if (response.errorCode() != 0) return ZkTexts.error(Errors.forCode(response.errorCode()));
        var result = response.topics().get(0).partitions().get(0);
        if (result.errorCode() != 0) return ZkTexts.error(Errors.forCode(result.errorCode()));
        return "none" + ZkTexts.state(result.leaderId(), result.leaderEpoch(), result.partitionEpoch(), result.isr());
    }

    private long brokerEpoch(JsonNode operation) {
        return operation.has("stale") ? 0 : brokerEpochs.get(operation.get("broker").asInt());
    }

    private static Uuid topicId(TopicPartition partition) {
        return new Uuid(1, partition.topic().hashCode());
    }

    private static Seq<Object> brokers(JsonNode list) {
        List<Object> ids = new ArrayList<>();
        list.forEach(id -> ids.add(id.asInt()));
        return asScala(ids).toList();
    }

    private BoxedUnit got(String response) {
        line.put("got", response);
        return BoxedUnit.UNIT;
    }

    private void sent(int to, AbstractControlRequest request) {
        String text = ZkTexts.request(request) + (request.brokerEpoch() == brokerEpochs.get(to) ? "" : "; stale");
        if (!requests.contains(text)) requests.add(text);
        received.computeIfAbsent(to, id -> new ArrayList<>()).add(requests.indexOf(text));
    }

    private void afterRoundTrip(AsyncRequest first) {
        boolean isWrite = first instanceof MultiRequest;
        if (isWrite || !first.path().startsWith("/controller") && !first.path().startsWith("/config")) roundTrips++;
        if (isWrite && recordChanges() && ++writes == line.path("after-write").asInt()) {
            line.get("meanwhile").forEach(this::perform);
        }
    }

    private boolean recordChanges() {
        var oldStates = states;
        var oldAssignments = assignments;
        states = asJava(zookeeper.admin.getTopicPartitionStates(asScala(PARTITIONS)));
        assignments = asJava(zookeeper.admin.getFullReplicaAssignmentForTopics(asScala(Set.of("t", "u")).toSet()));
        List<String> changes = new ArrayList<>();
        for (TopicPartition p : PARTITIONS) {
            if (assignments.containsKey(p) && !assignments.get(p).equals(oldAssignments.get(p))) {
                changes.add(ZkTexts.name(p) + ZkTexts.assignment(assignments.get(p)));
            }
            if (states.containsKey(p) && !states.get(p).equals(oldStates.get(p))) {
                changes.add(ZkTexts.name(p) + ZkTexts.state(states.get(p)));
            }
        }
        changes.forEach(change -> line.withArray("stored").add(change));
        return !changes.isEmpty();
    }
}
