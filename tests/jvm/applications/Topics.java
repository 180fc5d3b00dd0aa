package applications;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes compressed binary records to topics of its own for 30 s. Kafka may legally remove many of the records. */
public final class Topics {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final List<String> NAMES = List.of("kept", "compacted", "trimmed", "deleted");

  private Topics() {}

  public static void main(String[] arguments) throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
      Map<String, String> compact = Map.of("cleanup.policy", "compact", "segment.ms", "1000");
      admin.createTopics(NAMES.stream()
          .map(name -> new NewTopic(name, 1, (short) 3).configs(name.equals("compacted") ? compact : Map.of()))
          .toList()).all().get();
      for (String codec : CODECS) {
        write(arguments[0], codec);
        if (!codec.equals("gzip")) continue;
        admin.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(15))).all().get();
        admin.deleteTopics(List.of("deleted")).all().get(); // the next record creates the topic again
      }
    }
  }

  private static void write(String servers, String codec) throws ExecutionException, InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers, "compression.type", codec);
    try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < 20; i++) {
        for (String topic : NAMES) producer.send(new ProducerRecord<>(topic, new byte[] {-1}, new byte[100])).get();
        Thread.sleep(300);
      }
    }
  }
}
