import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** `Writer resend|drop KEY=VALUE...` writes the records of schedule.txt to t. ../account.py describes the files. */
public class Writer {
  private static final long RESEND_AFTER_MS = 200; // ensures a new timestamp
  private static final long RUN_MS_MAX = 70_000;

  private static long now() {
    return System.currentTimeMillis();
  }

  public static void main(String[] arguments) throws Exception {
    boolean resends = arguments[0].equals("resend");
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    Arrays.stream(arguments).skip(1).forEach(word -> settings.put(word.split("=")[0], word.split("=")[1]));
    var schedule = new PriorityBlockingQueue<long[]>(1, Arrays::compare);
    for (String line : Files.readAllLines(Path.of("schedule.txt"))) {
      schedule.add(Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray());
    }
    var unfinished = new AtomicInteger(schedule.size());
    var log = new PrintStream("reports.txt");
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    producer.partitionsFor("t");
    long start = now();
    while (unfinished.get() > 0 && now() < start + RUN_MS_MAX) {
      if (schedule.isEmpty() || now() < start + schedule.peek()[0]) {
        Thread.sleep(10);
        continue;
      }
      long[] next = schedule.take();
      long partition = next[1], value = next[2], timestamp = now();
      String record = " " + partition + " " + value + " " + timestamp;
      log.println("sent " + timestamp + record);
      producer.send(new ProducerRecord<>("t", (int) partition, timestamp, null, "" + value), (metadata, error) -> {
        log.println(error == null ? "acknowledged " + now() + record : "failed " + now() + record + " " + error);
        if (error != null && resends) {
          schedule.add(new long[] {now() - start + RESEND_AFTER_MS, partition, value});
        } else {
          unfinished.decrementAndGet();
        }
      });
    }
    log.println("end " + now() + " 0 0 0");
  }
}
