package org.apache.kafka.raft;

import fencepost.Reflection;
import fencepost.StillClock;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.internals.BlockingMessageQueue;
import org.apache.kafka.raft.internals.StringSerde;

import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Kafka's KafkaRaftClient as voter 1 of a fixed set of voters, with a manual clock and without threads. */
final class RealVoter {
    static final ListenerName LISTENER = ListenerName.normalised("CONTROLLER");
    private static final int POLLS_PER_INSTANT = 8;  // more than the longest chain of transitions needs

    /** A request of the voter that has no response yet. */
    record Asked(RaftRequest.Outbound request, CompletableFuture<RaftResponse.Inbound> response) {
    }

    final Disk disk = new Disk();
    private final StillClock clock = new StillClock();
    private final List<Asked> asked = new ArrayList<>();
    private final int voters;
    private final boolean drawsHighest;
    private KafkaRaftClient<?> client;
    private int correlationId;
    private long sleep;  // how long the last poll wanted to wait for a message, in milliseconds

    RealVoter(int voters, boolean drawsHighest) {
        this.voters = voters;
        this.drawsHighest = drawsHighest;
    }

    static InetSocketAddress address(int voter) {
        return InetSocketAddress.createUnresolved("voter" + voter, 9093);
    }

    static Endpoints endpoints(int voter) {
        return Endpoints.fromInetSocketAddresses(Map.of(LISTENER, address(voter)));
    }

    QuorumState quorum() {
        return client.quorum();
    }

    /** Starts a new process on the same disk. */
    void start() {
        asked.clear();
        Random random = new Random() {
            @Override
            public int nextInt(int bound) {
                return drawsHighest ? bound - 1 : 0;
            }
        };
        // Requests never time out, because connections are not compared.
        Map<String, String> settings = Map.of(QuorumConfig.QUORUM_REQUEST_TIMEOUT_MS_CONFIG, "3600000");
        Object logContext = Reflection.build(Reflection.type("LogContext", "common.utils.internals", "common.utils"));
        client = Reflection.build(KafkaRaftClient.class, OptionalInt.of(1), new Uuid(1, 1), new StringSerde(), channel(),
            queue(), disk.log(), MemoryPool.NONE, clock,
            Reflection.proxy(ExpirationService.class, (service, method, arguments) -> new CompletableFuture<>()), 500, true,
            "cluster", List.of(), endpoints(1), new SupportedVersionRange((short) 0, (short) 1), logContext, random,
            new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, settings, false)));
        Map<Integer, InetSocketAddress> addresses = new TreeMap<>();
        for (int voter = 1; voter <= voters; voter++) addresses.put(voter, address(voter));
        List<Object> parts = new ArrayList<>(List.of(addresses, disk, new Metrics(clock)));
        for (Method method : KafkaRaftClient.class.getMethods()) {
            // Kafka 4 also takes a receiver of metrics.
            if (!method.getName().equals("initialize") || method.getParameterCount() == parts.size()) continue;
            parts.add(Reflection.proxy(method.getParameterTypes()[parts.size()], (metrics, setter, arguments) -> null));
        }
        Reflection.call(client, "initialize", parts.toArray());
        poll();
    }

    /** The thread wakes only when it asked to be woken, and at the end. */
    void pass(long milliseconds) {
        for (long left = milliseconds; left > 0;) {
            long step = Math.min(left, Math.max(1, sleep));
            clock.set(clock.nanoseconds() + step * 1_000_000);
            left -= step;
            poll();
        }
    }

    /** Returns the voter's response, which must not be delayed. */
    ApiMessage receive(ApiMessage message) {
        var request = new RaftRequest.Inbound(LISTENER, 0, message.highestSupportedVersion(), message, clock.milliseconds());
        Object response = Reflection.call(client, "handle", request);
        if (response == null) response = Reflection.field(request, RaftRequest.Inbound.class, "completion");
        poll();
        return ((RaftMessage) ((CompletionStage<?>) response).toCompletableFuture().getNow(null)).data();
    }

    /** The requests whose responses the voter still wants, by destination. */
    List<Asked> awaited() {
        var requests = (RequestManager) Reflection.field(client, KafkaRaftClient.class, "requestManager");
        asked.removeIf(each -> !requests.isResponseExpected(each.request.destination(), each.request.correlationId()));
        asked.sort(Comparator.comparing(each -> each.request.destination().id()));
        return asked;
    }

    void answer(Asked one, ApiMessage message) {
        asked.remove(one);
        one.response.complete(new RaftResponse.Inbound(one.request.correlationId(), message, one.request.destination()));
        poll();
    }

    void resign() {
        client.resign(quorum().epoch());
        poll();
    }

    private void poll() {
        for (int i = 0; i < POLLS_PER_INSTANT; i++) client.poll();
        // A follower also reports its address to the leader. The model has no addresses, so this succeeds at once.
        awaited().stream().filter(each -> each.request.data() instanceof UpdateRaftVoterRequestData).findFirst()
            .ifPresent(update -> answer(update,
                RaftUtil.updateVoterResponse(Errors.NONE, LISTENER, client.leaderAndEpoch(), quorum().leaderEndpoints())));
    }

    @SuppressWarnings("unchecked")
    private NetworkChannel channel() {
        return Reflection.proxy(NetworkChannel.class, (channel, method, arguments) -> {
            if (method.getName().equals("newCorrelationId")) return ++correlationId;
            if (method.getName().equals("listenerName")) return LISTENER;
            var request = (RaftRequest.Outbound) arguments[0];
            Object own = Reflection.field(request, RaftRequest.Outbound.class, "completion");
            var response = (CompletableFuture<RaftResponse.Inbound>) (own != null ? own : new CompletableFuture<>());
            asked.add(new Asked(request, response));
            return response;
        });
    }

    private RaftMessageQueue queue() {
        RaftMessageQueue real = new BlockingMessageQueue();
        return Reflection.proxy(RaftMessageQueue.class, (queue, method, arguments) -> {
            if (!method.getName().equals("poll")) return method.invoke(real, arguments);
            sleep = (Long) arguments[0];
            return method.invoke(real, 0L);
        });
    }
}
