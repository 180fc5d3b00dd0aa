package kafka.controller;

import fencepost.Reflection;
import kafka.cluster.Broker;
import kafka.server.BrokerFeatures;
import kafka.server.KafkaConfig;
import kafka.server.metadata.ZkFinalizedFeatureCache;
import kafka.zk.KafkaZkClient;
import org.apache.kafka.common.requests.AbstractControlRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import scala.Function1;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** One broker's KafkaController. Its event thread never starts, so only the history decides what it processes. */
final class RealZkController {
    final KafkaController kafka;
    private final Set<Integer> connected = new HashSet<>();
    private final ControllerBrokerRequestBatch replicaBatch;

    /** `sent` gets each control request with its recipient. */
    RealZkController(int id, KafkaZkClient zookeeper, BiConsumer<Integer, AbstractControlRequest> sent) {
        KafkaConfig config = new KafkaConfig(
                Map.of("broker.id", id, "zookeeper.connect", "unused", "auto.leader.rebalance.enable", false), false);
        ZkFinalizedFeatureCache features =
                Reflection.proxy(ZkFinalizedFeatureCache.class, (self, method, arguments) -> Option.empty());
        kafka = new KafkaController(config, zookeeper, Time.SYSTEM, null, null, 0, null, BrokerFeatures.createEmpty(),
                features, Option.empty());
        Channels channels = new Channels(config, sent);
        kafka.controllerChannelManager_$eq(channels);
        redirect(kafka, "brokerRequestBatch", channels);
        redirect(kafka.partitionStateMachine(), "controllerBrokerRequestBatch", channels);
        replicaBatch = redirect(kafka.replicaStateMachine(), "controllerBrokerRequestBatch", channels);
    }

    /** Drops the requests that a refused write has left in the replica state machine's batch (see README.md). */
    void dropUnsentRequests() {
        replicaBatch.clear();
    }

    /** Whether a BrokerChange has ended after it changed the connections, but before it changed the live brokers. */
    boolean hasUnfinishedBrokerChange() {
        return !connected.equals(CollectionConverters.asJava(kafka.controllerContext().liveOrShuttingDownBrokerIds()));
    }

    private static ControllerBrokerRequestBatch redirect(Object owner, String field, Channels channels) {
        Object batch = Reflection.field(owner, owner.getClass(), field);
        Reflection.replace(batch, "controllerChannelManager", channels);
        return (ControllerBrokerRequestBatch) batch;
    }

    private final class Channels extends ControllerChannelManager {
        private final BiConsumer<Integer, AbstractControlRequest> sent;

        Channels(KafkaConfig config, BiConsumer<Integer, AbstractControlRequest> sent) {
            super(() -> 0, config, Time.SYSTEM, null, null, Option.empty());
            this.sent = sent;
        }

        @Override
        public void startup(scala.collection.Set<Broker> brokers) {
            CollectionConverters.asJava(brokers).forEach(this::addBroker);
        }

        @Override
        public void shutdown() {
            connected.clear();
        }

        @Override
        public void addBroker(Broker broker) {
            connected.add(broker.id());
        }

        @Override
        public void removeBroker(int id) {
            connected.remove(id);
        }

        @Override
        public void sendRequest(int to, AbstractControlRequest.Builder<? extends AbstractControlRequest> request,
                                Function1<AbstractResponse, BoxedUnit> callback) {
            if (connected.contains(to)) sent.accept(to, request.build());
        }
    }
}
