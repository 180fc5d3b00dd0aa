import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Writes numbered transactions to the three partitions of the topic t, and aborts every third. It then checks that a
 * reader sees each committed transaction whole and once, and no aborted one. It continues its work after a restart.
 *
 * <pre>fencepost find --on-kafka --client 'java -cp {kafka} examples/Transactions.java {bootstrap}'</pre>
 *
 * <p>With -Dmistake=true, the writer takes a commit that has timed out for an aborted one, and writes it again.
 */
public final class Transactions {
  private static final boolean MISTAKE = Boolean.getBoolean("mistake");
  private static final int COUNT = 120;
  private static final int UNKNOWN = -1;
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition("t", 0), new TopicPartition("t", 1), new TopicPartition("t", 2));

  private final Map<String, Object> common;

  private Transactions(String bootstrap) {
    common = Map.of("bootstrap.servers", bootstrap, "request.timeout.ms", 1_000,
        "socket.connection.setup.timeout.ms", 1_000, "socket.connection.setup.timeout.max.ms", 2_000);
  }

  public static void main(String[] arguments) throws InterruptedException {
    Transactions example = new Transactions(arguments[0]);
    example.writeAll();
    Map<Integer, List<Integer>> committed = example.read();
    for (int number = 0; number < COUNT; number++) {
      List<Integer> found = committed.getOrDefault(number, List.of()).stream().sorted().toList();
      if (!found.equals(isAborted(number) ? List.of() : List.of(0, 1, 2))) {
        String kind = isAborted(number) ? "aborted" : "committed";
        System.err.println("a reader sees the " + kind + " transaction " + number + " in the partitions " + found);
        System.exit(1);
      }
    }
  }

  private static boolean isAborted(int number) {
    return number % 3 == 1;
  }

  private void writeAll() throws InterruptedException {
    Map<String, Object> settings = new HashMap<>(common);
    settings.putAll(Map.of("transactional.id", "writer", "max.block.ms", 1_500, "linger.ms", 0));
    int next = UNKNOWN;
    while (next < COUNT) {
      var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
      try {
        producer.initTransactions(); // ends the transaction of any earlier producer
        if (next == UNKNOWN) next = read().keySet().stream().reduce(-1, Math::max) + 1;
        for (; next < COUNT; next++) write(producer, next);
      } catch (KafkaException error) {
        System.out.println("replacing the producer after " + error);
        if (!MISTAKE) next = UNKNOWN;
      } finally {
        producer.close(Duration.ZERO);
      }
    }
  }

  private static void write(KafkaProducer<Integer, Integer> producer, int number) throws InterruptedException {
    producer.beginTransaction();
    for (TopicPartition partition : PARTITIONS) {
      producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), number, number));
      Thread.sleep(60); // stands for the work on each record
    }
    while (true) {
      try {
        if (isAborted(number)) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
        return;
      } catch (TimeoutException error) {
        // The request may still succeed, so the same call must be repeated.
        if (MISTAKE) throw error;
      }
    }
  }

  /** Returns the partition of each visible record, by the number of its transaction. */
  private Map<Integer, List<Integer>> read() {
    Map<String, Object> settings = new HashMap<>(common);
    settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
    Map<Integer, List<Integer>> committed = new TreeMap<>();
    try (var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
      consumer.assign(PARTITIONS);
      Map<TopicPartition, Long> ends = consumer.endOffsets(PARTITIONS);
      while (PARTITIONS.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
        for (ConsumerRecord<Integer, Integer> record : consumer.poll(Duration.ofMillis(200))) {
          committed.computeIfAbsent(record.value(), number -> new ArrayList<>()).add(record.partition());
        }
      }
    }
    return committed;
  }
}
