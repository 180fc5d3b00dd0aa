import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs the producers and consumers of one host, each in its own thread.
 *
 * <p>Each argument names a client: NAME.properties has Kafka's settings, and NAME.task says what the client does. The
 * process creates the clients' output files when it is ready, and then reads the wall-clock time of the scenario's 0 from
 * standard input. client_log.py describes the output.
 */
public final class Clients {
  private record Client(Properties settings, Properties task, PrintStream out) {
    long number(String key) {
      return Long.parseLong(task.getProperty(key));
    }

    int[] partitions() {
      return Arrays.stream(task.getProperty("partitions").split(","))
          .filter(word -> !word.isEmpty())
          .mapToInt(Integer::parseInt)
          .toArray();
    }

    void report(String line) {
      out.print(System.currentTimeMillis() + " " + line + "\n");
    }

    void reportFatal(RuntimeException e) {
      e.printStackTrace();
      Throwable cause = rootCauseOf(e);
      report("fatal " + cause.getClass().getSimpleName() + " " + String.valueOf(cause.getMessage()).replaceAll("\\s+", " "));
    }
  }

  /** Reports the partitions of a member of a group. */
  private record Ownership(Client client, Set<Integer> owned) implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      partitions.forEach(partition -> owned.add(partition.partition()));
      report();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      partitions.forEach(partition -> owned.remove(partition.partition()));
      report();
    }

    private void report() {
      StringBuilder line = new StringBuilder("owns");
      owned.forEach(number -> line.append(' ').append(number));
      client.report(line.toString());
    }
  }

  public static void main(String[] names) throws IOException {
    loadClasses();
    List<Client> clients = new ArrayList<>();
    for (String name : names) {
      Properties task = read(name + ".task");
      PrintStream out = new PrintStream(new FileOutputStream(task.getProperty("output"), true), true);
      clients.add(new Client(read(name + ".properties"), task, out));
    }
    long zero = Long.parseLong(new BufferedReader(new InputStreamReader(System.in)).readLine());
    for (Client client : clients) {
      new Thread(() -> run(client, zero + client.number("start_ms"))).start();
    }
  }

  private static Properties read(String path) throws IOException {
    Properties properties = new Properties();
    try (InputStream in = new FileInputStream(path)) {
      properties.load(in);
    }
    return properties;
  }

  // A cold JVM would start its first client half a second late. Nothing listens at this address.
  private static void loadClasses() {
    Properties nowhere = new Properties();
    nowhere.put("bootstrap.servers", "127.0.0.1:9");
    nowhere.put("client.id", "warm-up");
    new KafkaProducer<>(nowhere, new StringSerializer(), new StringSerializer()).close();
    new KafkaConsumer<>(nowhere, new StringDeserializer(), new StringDeserializer()).close();
  }

  private static void run(Client client, long start) {
    try {
      sleepUntil(start);
      switch (client.task().getProperty("kind")) {
        case "producer" -> produce(client, start);
        case "consumer" -> consume(client);
        default -> throw new IllegalArgumentException("the task has an unknown kind");
      }
    } catch (InterruptedException | RuntimeException e) {
      e.printStackTrace();
      client.report("died " + rootCauseOf(e).toString().replace('\n', ' '));
    }
  }

  private static Throwable rootCauseOf(Throwable e) {
    return e.getCause() == null ? e : rootCauseOf(e.getCause());
  }

  private static void sleepUntil(long time) throws InterruptedException {
    Thread.sleep(Math.max(0, time - System.currentTimeMillis()));
  }

  private static void produce(Client client, long start) throws InterruptedException {
    var producer = new KafkaProducer<>(client.settings(), new StringSerializer(), new StringSerializer());
    int[] partitions = client.partitions();
    boolean hasFailed = false;
    for (long i = 0; i < client.number("count"); i++) {
      long burst = i / client.number("burst");
      sleepUntil(start + burst * client.number("interval_us") / 1000);
      String value = client.number("number") + ":" + i;
      value += " ".repeat((int) Math.max(0, client.number("value_bytes") - value.length()));
      Integer partition = partitions.length == 0 ? null : partitions[(int) (burst % partitions.length)];
      long sent = i;
      // A producer can throw after it has queued the record, and later fail that record too.
      AtomicBoolean isAnswered = new AtomicBoolean();
      Callback answer = (stored, e) -> {
        if (!isAnswered.getAndSet(true)) {
          String place = (stored == null ? -1 : stored.partition()) + " " + sent;
          client.report(e == null ? "ack " + place + " " + stored.offset() : failure(e) + " " + place);
        }
      };
      try {
        producer.send(new ProducerRecord<>(client.task().getProperty("topic"), partition, null, value), answer);
      } catch (KafkaException | IllegalStateException e) {
        if (!hasFailed) {  // the errors of a single record go to the callback instead
          client.reportFatal(e);
        }
        hasFailed = true;
        answer.onCompletion(null, e);
      }
    }
    producer.close();
  }

  private static String failure(Exception e) {
    return "error " + e.getClass().getSimpleName();
  }

  private static void commit(KafkaConsumer<String, String> consumer) {
    while (true) {
      try {
        consumer.commitSync();
        return;
      } catch (TimeoutException e) {
        e.printStackTrace();
      } catch (KafkaException e) {
        e.printStackTrace();
        return;  // the group has rebalanced, and the next poll joins it again
      }
    }
  }

  private static ConsumerRecords<String, String> poll(KafkaConsumer<String, String> consumer) {
    try {
      return consumer.poll(Duration.ofMillis(100));  // without a coordinator, each poll of a subscriber takes this long
    } catch (RetriableException e) {
      e.printStackTrace();
      return ConsumerRecords.empty();
    }
  }

  private static void consume(Client client) {
    var consumer = new KafkaConsumer<>(client.settings(), new StringDeserializer(), new StringDeserializer());
    String topic = client.task().getProperty("topic");
    List<TopicPartition> assigned = Arrays.stream(client.partitions()).mapToObj(n -> new TopicPartition(topic, n)).toList();
    if (client.number("subscribes") == 1) {
      consumer.subscribe(List.of(topic), new Ownership(client, new TreeSet<>()));
    } else {
      consumer.assign(assigned);
    }
    if (client.task().containsKey("seek")) {
      assigned.forEach(partition -> consumer.seek(partition, client.number("seek")));
    }
    try {
      while (true) {
        ConsumerRecords<String, String> records = poll(consumer);
        if (!records.isEmpty()) {
          StringBuilder line = new StringBuilder("read " + records.count());
          for (var one : records) {
            line.append(' ').append(one.partition()).append(':').append(one.offset()).append(':').append(one.value().trim());
          }
          client.report(line.toString());
          if (client.settings().containsKey("group.id") && "false".equals(client.settings().get("enable.auto.commit"))) {
            commit(consumer);
          }
        }
      }
    } catch (KafkaException | IllegalStateException e) {
      client.reportFatal(e);  // for example, it has no position and auto.offset.reset is none
    }
  }
}
