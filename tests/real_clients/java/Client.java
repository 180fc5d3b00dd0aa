// The client program for kafka-clients. application.py describes its input and output.
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Client {
  private static final String TOPIC = System.getenv("TOPIC");
  private static volatile boolean isDone = false;

  /** Each argument is a further setting, KEY=VALUE, for both the producer and the consumer. */
  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    Properties settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    settings.put("group.id", TOPIC + "-readers");
    settings.put("auto.offset.reset", "earliest");
    if (!System.getenv("ACKS").isEmpty()) settings.put("acks", System.getenv("ACKS"));
    if (!System.getenv("COMPRESSION").isEmpty()) settings.put("compression.type", System.getenv("COMPRESSION"));
    for (String argument : arguments) settings.put(argument.split("=", 2)[0], argument.split("=", 2)[1]);
    Thread reader = new Thread(() -> read(settings));
    reader.start();
    write(settings);
    isDone = true;
    reader.join();
  }

  private static void write(Properties settings) throws Exception {
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      System.out.println("ready");
      if (settings.containsKey("transactional.id")) producer.initTransactions();
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line; (line = input.readLine()) != null; ) {
        String[] words = line.split(" ");
        var record = new ProducerRecord<>(TOPIC, words[0], words[1]);
        for (String header : words[2].split(",")) {
          record.headers().add(header.split("=")[0], header.split("=")[1].getBytes(UTF_8));
        }
        producer.send(record, (metadata, error) ->
            System.out.println(error == null ? "acknowledged " + words[0] : "failed " + words[0] + " " + error));
      }
    }
  }

  private static void read(Properties settings) {
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      while (!isDone) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          var headers = new StringJoiner(",");
          for (var header : record.headers()) headers.add(header.key() + "=" + new String(header.value(), UTF_8));
          System.out.println("read " + record.key() + " " + record.value() + " " + headers + " " + record.partition());
        }
      }
    }
  }
}
