package played;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Clients with Kafka's default settings, plus pairs of a name and a value. */
final class Clients {
  private Clients() {}

  static KafkaProducer<String, String> producer(String... pairs) {
    return new KafkaProducer<>(settings(pairs), new StringSerializer(), new StringSerializer());
  }

  static KafkaConsumer<String, String> member(String group) {
    var settings = settings("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", "false");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  static void send(KafkaProducer<String, String> producer, String topic, String value) {
    try {
      producer.send(new ProducerRecord<>(topic, value)).get();
    } catch (InterruptedException | ExecutionException error) {
      throw new IllegalStateException(error);
    }
  }

  static void send(String topic, String value) {
    try (var producer = producer()) {
      send(producer, topic, value);
    }
  }

  /** Returns after the limit at the latest, so the caller must assert. */
  static void await(Duration limit, BooleanSupplier condition) throws InterruptedException {
    for (long left = limit.toMillis(); left > 0 && !condition.getAsBoolean(); left -= 500) Thread.sleep(500);
  }

  private static Map<String, Object> settings(String... pairs) {
    Map<String, Object> all = new HashMap<>();
    all.put("bootstrap.servers", System.getProperty("spring.kafka.bootstrap-servers"));
    for (int i = 0; i < pairs.length; i += 2) all.put(pairs[i], pairs[i + 1]);
    return all;
  }
}
