package org.apache.kafka.clients.producer.internals;

import fencepost.Draws;
import fencepost.Seeds;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Histories of one producer: what its application and its brokers do is drawn from the seed, most of it as a cluster
 * would do it. Prints one line for each producer and one for each operation, with what it sent and which records have
 * an outcome. README.md describes the lines.
 */
public final class ProducerHistories {
    private static final int BROKERS = 3;
    private static final List<Errors> TROUBLES = List.of(Errors.NOT_ENOUGH_REPLICAS, Errors.NOT_ENOUGH_REPLICAS,
        Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, Errors.REQUEST_TIMED_OUT, Errors.LEADER_NOT_AVAILABLE,
        Errors.KAFKA_STORAGE_ERROR, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.CORRUPT_MESSAGE, Errors.INVALID_TIMESTAMP,
        Errors.TOPIC_AUTHORIZATION_FAILED);
    private static final List<Errors> OF_SEQUENCES = List.of(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
        Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, Errors.UNKNOWN_PRODUCER_ID, Errors.DUPLICATE_SEQUENCE_NUMBER);
    /** Without them Kafka chooses where records go. */
    private static final String KEYS = "keys";
    private static final Set<String> SUBJECTS = new TreeSet<>(
        Set.of(KEYS, "idempotence", "retries", "expiry", "troubles", "odd", "elections", "lose", "down", "long"));
    private static final int[] PASSES = {1, 3, 10, 20, 50, 100, 100, 300, 600};
    private static final int[] LONG_PASSES = {1_000, 2_500, 8_000, 35_000};

    private final Set<String> without;
    private final Random random;
    private final Settings settings;
    private final List<Node> brokers;
    private final List<PartitionLog> partitions = new ArrayList<>();
    private final RealProducer producer;
    private final ProducerTranscript transcript;

    public static void main(String[] arguments) throws Exception {
        int operations = Integer.parseInt(arguments[2]);
        Set<String> without = new HashSet<>(Arrays.asList(arguments).subList(3, arguments.length));
        if (!SUBJECTS.containsAll(without)) {
            System.err.println("what can be left out: " + SUBJECTS);
            System.exit(64);
        }
        try (PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8)) {
            for (long seed : Seeds.of(arguments[1])) {
                Draws.begin(seed);
                new ProducerHistories(arguments[0], seed, without, out).run(operations);
            }
        }
    }

    private ProducerHistories(String version, long seed, Set<String> without, PrintStream out)
        throws Exception {
        this.without = without;
        random = new Random(seed);
        settings = Settings.drawn(random, without);
        brokers = brokersInOrder();
        int count = 2 + random.nextInt(3);
        for (int i = 0; i < count; i++) partitions.add(new PartitionLog(1 + random.nextInt(BROKERS)));
        producer = new RealProducer(settings, count);
        producer.learn(brokers, leaders(), epochs());

        transcript = new ProducerTranscript(out, producer);
        transcript.begin(seed, version, settings, leaders());
    }

    /** Kafka goes through brokers in the order of their hashes: ports that make it the order of their ids. */
    static List<Node> brokersInOrder() {
        for (int port = 1; ; port++) {
            List<Node> brokers = new ArrayList<>();
            for (int id = 1; id <= BROKERS; id++) brokers.add(new Node(id, "b", port * id));
            // Last to first: brokers in one bucket keep the order in which they came, and must not pass.
            Set<Node> hashed = new HashSet<>();
            for (int i = BROKERS - 1; i >= 0; i--) hashed.add(brokers.get(i));
            if (new ArrayList<>(hashed).equals(brokers)) return brokers;
        }
    }

    private int[] leaders() {
        return partitions.stream().mapToInt(partition -> partition.leader).toArray();
    }

    private int[] epochs() {
        return partitions.stream().mapToInt(partition -> partition.leaderEpoch).toArray();
    }

    private void run(int operations) throws Exception {
        for (int i = 0; i < operations; i++) {
            change();
            transcript.operation(next());
        }
    }

    private static Map<String, Object> line(String operation) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("do", operation);
        return line;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private PartitionLog any() {
        return partitions.get(random.nextInt(partitions.size()));
    }

    /** What happens among the brokers, of which a producer hears later. */
    private void change() {
        if (oneIn(12) && !without.contains("elections")) {
            PartitionLog partition = any();
            partition.elect(oneIn(5) ? 0 : 1 + random.nextInt(BROKERS));
            if (oneIn(4) && !without.contains("odd")) partition.forget(1 + random.nextInt(2));
        }
        PartitionLog partition = any();
        if (without.contains("troubles")) return;
        if (partition.trouble != Errors.NONE ? oneIn(6) : oneIn(12)) {
            partition.trouble =
                partition.trouble != Errors.NONE ? Errors.NONE : TROUBLES.get(random.nextInt(TROUBLES.size()));
        }
    }

    private Map<String, Object> next() {
        int draw = random.nextInt(100);
        if (draw < 26) return send();
        if (draw < 46) return pass();
        if (draw < 48) return lose();
        if (draw < 54) return back();
        if (draw < 56 || transcript.wantsMetadata() && draw < 68) return learn();
        return answer();
    }

    private Map<String, Object> send() {
        int partition = without.contains(KEYS) ? RealProducer.ANY : random.nextInt(partitions.size());
        int records = 1 + random.nextInt(oneIn(4) ? 8 : 2);
        Map<String, Object> line = line("send");
        if (partition != RealProducer.ANY) line.put("partition", partition);
        line.put("records", records);
        List<Integer> chosen = producer.send(partition, records);
        if (partition == RealProducer.ANY) line.put("to", chosen);
        return line;
    }

    private Map<String, Object> pass() {
        int[] choice = oneIn(8) && !without.contains("long") ? LONG_PASSES : PASSES;
        int milliseconds = choice[random.nextInt(choice.length)];
        Map<String, Object> line = line("pass");
        line.put("ms", milliseconds);
        takeSome(producer.pass(milliseconds));
        return line;
    }

    /** A lost request may have reached the broker. */
    private void takeSome(List<Connections.InFlight> lost) {
        for (Connections.InFlight request : lost) {
            if (random.nextBoolean()) continue;
            for (Sent batch : request.batches()) partitions.get(batch.partition()).append(batch);
        }
    }

    private Map<String, Object> lose() {
        int broker = 1 + random.nextInt(BROKERS);
        if (producer.connections.isDown(broker)) return back();
        boolean goesDown = random.nextBoolean();
        if (without.contains(goesDown ? "down" : "lose")) return answer();
        Map<String, Object> line = line(goesDown ? "down" : "lose");
        line.put("broker", broker);
        takeSome(producer.lose(broker, goesDown));
        return line;
    }

    private Map<String, Object> back() {
        List<Integer> down = IntStream.rangeClosed(1, BROKERS).filter(producer.connections::isDown).boxed()
            .collect(Collectors.toList());
        if (down.isEmpty()) return answer();
        int broker = down.get(random.nextInt(down.size()));
        Map<String, Object> line = line("up");
        line.put("broker", broker);
        producer.back(broker);
        return line;
    }

    private Map<String, Object> learn() {
        Map<String, Object> line = line("metadata");
        line.put("leaders", leaders());
        line.put("epochs", epochs());
        producer.learn(brokers, leaders(), epochs());
        return line;
    }

    /** The oldest request of a connection has its answer. */
    private Map<String, Object> answer() {
        List<Integer> waiting = IntStream.rangeClosed(1, BROKERS)
            .filter(broker -> producer.connections.oldest(broker) != null).boxed().collect(Collectors.toList());
        if (waiting.isEmpty()) return random.nextBoolean() ? send() : pass();
        int broker = waiting.get(random.nextInt(waiting.size()));
        Map<Integer, Answer> answers = new TreeMap<>();
        for (Sent batch : producer.connections.oldest(broker).batches()) {
            answers.put(batch.partition(), judge(broker, batch));
        }
        Map<String, Object> line = line("answer");
        line.put("broker", broker);
        Map<Integer, String> got = new TreeMap<>();
        answers.forEach((partition, answer) -> got.put(partition, answer.line()));
        line.put("got", got);
        producer.answer(broker, answers);
        return line;
    }

    private Answer judge(int broker, Sent batch) {
        PartitionLog partition = partitions.get(batch.partition());
        if (partition.leader != broker) {
            boolean names = Release.namesNewLeader() && partition.leader != 0 && random.nextBoolean();
            return new Answer(Errors.forCode(Answer.NOT_LEADER), -1, -1, names ? partition.leader : -1,
                names ? partition.leaderEpoch : -1);
        }
        Errors error = partition.trouble;
        if (batch.sequence() >= 0 && oneIn(40) && !without.contains("odd")) {
            error = OF_SEQUENCES.get(random.nextInt(OF_SEQUENCES.size()));
        }
        long offset = partition.end();
        boolean appends = error == Errors.NONE || error == Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND
            || error == Errors.REQUEST_TIMED_OUT;
        if (appends) {
            Errors refused = partition.append(batch);
            if (refused != Errors.NONE) error = refused;
        }
        boolean knowsStart = error == Errors.UNKNOWN_PRODUCER_ID && random.nextBoolean();
        long start = knowsStart ? oneIn(2) ? 0 : offset + 1 : -1;
        return new Answer(error, error == Errors.NONE ? offset : -1, start, -1, -1);
    }
}
