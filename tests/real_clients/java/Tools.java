import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/** Uses Kafka's own tools while a consumer reads, and then makes the administrative calls that `serve` refuses. */
public class Tools {
  static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
  static final Map<String, Object> SETTINGS =
      Map.of("bootstrap.servers", SERVERS, "group.id", "readers", "auto.offset.reset", "earliest");

  static void tool(String name, String arguments) throws Exception {
    var words = new ArrayList<>(List.of("java", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
        "org.apache.kafka.tools." + name, "--bootstrap-server", SERVERS));
    words.addAll(List.of(arguments.split(" ")));
    if (new ProcessBuilder(words).inheritIO().start().waitFor() != 0) System.exit(1);
  }

  static List<KafkaFuture<?>> refusedCalls(Admin admin) {
    var partition = new TopicPartition("words", 0);
    var change = new AlterConfigOp(new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET);
    var acl = new AclBinding(new ResourcePattern(ResourceType.TOPIC, "words", PatternType.LITERAL),
        new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW));
    return List.of(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1))).all(),
        admin.describeAcls(AclBindingFilter.ANY).values(),
        admin.createAcls(List.of(acl)).all(),
        admin.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
        admin.describeLogDirs(List.of(1)).allDescriptions(),
        admin.createPartitions(Map.of("words", NewPartitions.increaseTo(2, List.of(List.of(1, 2, 3))))).all(),
        admin.deleteConsumerGroups(List.of("readers")).all(),
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "t"), List.of(change))).all(),
        admin.alterPartitionReassignments(Map.of(partition, Optional.empty())).all(),
        admin.deleteConsumerGroupOffsets("readers", Set.of(partition)).all(),
        admin.describeClientQuotas(ClientQuotaFilter.all()).entities(),
        admin.describeUserScramCredentials().all(),
        admin.listTransactions().all());
  }

  public static void main(String[] arguments) throws Exception {
    tool("TopicCommand", "--create --topic words --replica-assignment 2:3:1 --config retention.ms=5000");
    try (var producer = new KafkaProducer<>(SETTINGS, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(SETTINGS, new StringDeserializer(), new StringDeserializer());
        var admin = Admin.create(SETTINGS)) {
      consumer.subscribe(List.of("words"));
      int count = Integer.parseInt(arguments[0]);
      for (int i = 0; i < count; ++i) {
        producer.send(new ProducerRecord<>("words", "word" + i));
        Thread.sleep(100);
      }
      while (count > 0) count -= consumer.poll(Duration.ofSeconds(1)).count();
      consumer.commitSync();
      tool("consumer.group.ConsumerGroupCommand", "--describe --group readers");
      tool("MetadataQuorumCommand", "describe --status");
      tool("MetadataQuorumCommand", "describe --replication");
      tool("LeaderElectionCommand", "--election-type preferred --topic words --partition 0");
      tool("TopicCommand", "--describe --topic words");
      for (KafkaFuture<?> call : refusedCalls(admin)) {
        try {
          call.get();
        } catch (ExecutionException refusal) {
          System.out.println("refused with " + refusal.getCause().getClass().getSimpleName());
        }
      }
      tool("TopicCommand", "--delete --topic t");
      System.out.println("topics left: " + admin.listTopics().names().get());
    }
  }
}
