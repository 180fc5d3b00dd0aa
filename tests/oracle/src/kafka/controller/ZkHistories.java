package kafka.controller;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import fencepost.Seeds;
import kafka.api.LeaderAndIsr;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

import static kafka.controller.ZkTexts.PARTITIONS;

/** Draws histories for the controller of ZooKeeper mode. Arguments: VERSION SEEDS OPERATIONS [cleanup]. */
public final class ZkHistories {
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4);

    private final ZkCluster cluster;
    private final Random random;
    private final boolean cleansUp;
    private int operations;

    private ZkHistories(LocalZooKeeper zookeeper, long seed, boolean cleansUp) {
        cluster = new ZkCluster(zookeeper);
        random = new Random(new SplittableRandom(seed).nextLong());
        this.cleansUp = cleansUp;
    }

    public static void main(String[] arguments) throws Exception {
        List<String> without = List.of(arguments).subList(3, arguments.length);
        if (!List.of("cleanup").containsAll(without)) throw new IllegalArgumentException("unknown name in " + without);
        try (LocalZooKeeper zookeeper = new LocalZooKeeper()) {
            for (long seed : Seeds.of(arguments[1])) {
                System.out.println(JsonNodeFactory.instance.objectNode().put("seed", seed).put("kafka", arguments[0]));
                new ZkHistories(zookeeper, seed, without.isEmpty()).print(Integer.parseInt(arguments[2]));
            }
        }
    }

    private void print(int length) {
        for (int broker : BROKERS) apply(operation("start").put("broker", broker));
        apply(event("take-over", any(BROKERS)));
        create(0, 2);
        if (chance(50)) apply(operation("crash").put("broker", any(others(cluster.holder()))));
        apply(event("see-brokers", cluster.holder()));
        create(2, 1);
        for (operations = 0; operations < length;) draw();
        cluster.close();
    }

    private void create(int first, int count) {
        ObjectNode create = event("create", cluster.holder()).put("partition", first);
        while (create.withArray("replicas").size() < count) {
            List<Integer> replicas = replicas();
            if (Collections.disjoint(replicas, cluster.running.keySet())) continue;
            replicas.forEach(create.withArray("replicas").addArray()::add);
        }
        apply(create);
    }

    private void draw() {
        int holder = cluster.holder();
        if (holder == 0 || chance(4)) {
            apply(event("take-over", any(cluster.running.keySet())));
            return;
        }
        List<Integer> deposed = others(holder).stream().filter(id -> controller(id).isActive()).toList();
        int at = !deposed.isEmpty() && chance(35) ? any(deposed) : chance(3) ? any(cluster.running.keySet()) : holder;
        int partition = random.nextInt(PARTITIONS.size());
        int kind = random.nextInt(100);
        if (cluster.running.get(at).hasUnfinishedBrokerChange() || at != holder && chance(15)) {
            apply(event("see-controller", at));
        } else if (kind < 22) {
            changeBrokers(at);
        } else if (kind < 58) {
            alterPartition(at, partition);
        } else if (kind < 78) {
            ObjectNode reassign = event("reassign", at).put("partition", partition);
            List<Integer> isr = ZkTexts.ids(state(partition).isr());
            (chance(30) ? some(isr, 1 + random.nextInt(isr.size())) : replicas())
                    .forEach(reassign.withArray("replicas")::add);
            interrupt(reassign, 1, 35);
        } else if (kind < 86) {
            ObjectNode stop = event("stop", at).put("broker", any(cluster.running.keySet()));
            interrupt(chance(10) ? stop.put("stale", true) : stop, 1, 15);
        } else if (kind < 94) {
            ObjectNode elect = event("elect", at).put("partition", partition);
            apply(chance(40) ? elect.put("unclean", true) : elect);
        } else {
            apply(kind < 98 ? event("rebalance", at) : event("allow-unclean", holder).put("partition", partition));
        }
    }

    private void changeBrokers(int at) {
        do {
            List<Integer> down = BROKERS.stream().filter(id -> !cluster.running.containsKey(id)).toList();
            if (down.size() > 2 || !down.isEmpty() && chance(65)) {
                apply(operation("start").put("broker", any(down)));
            } else {
                int broker = any(cluster.running.keySet());
                apply(operation("crash").put("broker", broker));
                if (chance(30)) apply(operation("start").put("broker", broker));
            }
        } while (chance(25));
        if (cluster.running.containsKey(at) && chance(90)) interrupt(event("see-brokers", at), 1, 15);
    }

    private void alterPartition(int at, int partition) {
        LeaderAndIsr state = state(partition);
        if (state.leader() < 0) return;
        List<Integer> isr = ZkTexts.ids(state.isr());
        List<Integer> outside = ZkTexts.ids(cluster.assignments.get(PARTITIONS.get(partition)).replicas());
        outside.removeAll(isr);
        if (!outside.isEmpty() && chance(85)) {
            isr.addAll(some(outside, 1 + random.nextInt(outside.size())));
        } else {
            Integer member = any(isr);
            if (member != state.leader()) isr.remove(member);
        }
        ObjectNode alter = event("alter-partition", at).put("partition", partition).put("broker", state.leader())
                .put("epoch", state.leaderEpoch() - (chance(5) && at == cluster.holder() ? 1 : 0))
                .put("change", Math.max(0, state.partitionEpoch() - (chance(12) ? 1 : 0)));
        isr.forEach(alter.withArray("isr")::add);
        // Kafka reads its first write back and the model does not, so no successor comes between the two.
        interrupt(chance(3) ? alter.put("stale", true) : alter, 2, 35);
    }

    /** Applies the operation. Sometimes a successor takes over after one of its writes. */
    private void interrupt(ObjectNode operation, int firstWrite, int percent) {
        List<Integer> others = others(operation.get("at").asInt());
        if (!others.isEmpty() && chance(percent)) {
            Collections.shuffle(others, random);
            ArrayNode meanwhile = operation.put("after-write", firstWrite + random.nextInt(2)).putArray("meanwhile");
            if (others.size() > 1 && chance(40)) meanwhile.add(operation("crash").put("broker", others.get(1)));
            meanwhile.add(event("take-over", others.get(0)));
        }
        apply(operation);
    }

    private void apply(ObjectNode operation) {
        cluster.apply(operation);
        if (cleansUp) cluster.running.values().forEach(RealZkController::dropUnsentRequests);
        System.out.println(operation);
        operations++;
    }

    private static ObjectNode operation(String name) {
        return JsonNodeFactory.instance.objectNode().put("do", name);
    }

    private static ObjectNode event(String name, int at) {
        return operation(name).put("at", at);
    }

    private KafkaController controller(int broker) {
        return cluster.running.get(broker).kafka;
    }

    private LeaderAndIsr state(int partition) {
        return cluster.states.get(PARTITIONS.get(partition)).leaderAndIsr();
    }

    private List<Integer> others(int broker) {
        return new ArrayList<>(cluster.running.keySet().stream().filter(id -> id != broker).toList());
    }

    private List<Integer> replicas() {
        return some(BROKERS, any(List.of(1, 2, 2, 3, 3)));
    }

    private List<Integer> some(Collection<Integer> all, int count) {
        List<Integer> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }

    private int any(Collection<Integer> all) {
        return some(all, 1).get(0);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
