package applications;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends two records a second to t-0 with acks=0, and checks nothing. With "deletes", it deletes the topic at last. */
public final class Unanswered {
  private Unanswered() {}

  public static void main(String[] arguments) throws InterruptedException, ExecutionException {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "acks", "0");
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int second = 0; second < 12; second++) {
        producer.send(new ProducerRecord<>("t", 0, null, second + "a"));
        producer.send(new ProducerRecord<>("t", 0, null, second + "b"));
        Thread.sleep(1000);
      }
    }
    if (!List.of(arguments).contains("deletes")) return;
    Thread.sleep(5000);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
      admin.deleteTopics(List.of("t")).all().get();
    }
  }
}
