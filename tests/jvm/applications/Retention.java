package applications;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes for 50 s to one topic with a short retention by time, and to one with a small retention by size. */
public final class Retention {
  private Retention() {}

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
    try (Admin admin = Admin.create(settings);
        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      var aged = new NewTopic("aged", 1, (short) 3).configs(Map.of("retention.ms", "4000", "segment.ms", "1500"));
      var sized = new NewTopic("sized", 1, (short) 3).configs(Map.of("retention.bytes", "2000", "segment.ms", "1500"));
      admin.createTopics(List.of(aged, sized)).all().get();
      for (int i = 0; i < 200; i++) {
        producer.send(new ProducerRecord<>("aged", new byte[100]));
        producer.send(new ProducerRecord<>("sized", new byte[100]));
        Thread.sleep(250);
      }
    }
  }
}
