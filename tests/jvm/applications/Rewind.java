package applications;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** `Rewind SERVERS` moves and deletes the commit of its group in each legal way, and resumes after every step. */
public final class Rewind {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private Rewind() {}

  public static void main(String[] arguments) throws Exception {
    String servers = arguments[0];
    try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
      resumeAndCommit(servers, 9);
      resumeAndCommit(servers, 4);
      admin.alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(2))).all().get();
      resumeAndCommit(servers, 7);
      admin.deleteConsumerGroupOffsets("g", Set.of(PARTITION)).all().get();
      resumeAndCommit(servers, 8);
      admin.deleteConsumerGroups(List.of("g")).all().get();
      resumeAndCommit(servers, 3);
    }
  }

  private static void resumeAndCommit(String servers, long offset) throws InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers, "group.id", "g", "enable.auto.commit", false);
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      System.out.println("resumes at " + consumer.position(PARTITION));
      consumer.seek(PARTITION, offset);
      consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(offset)));
    }
    Thread.sleep(3000);
  }
}
