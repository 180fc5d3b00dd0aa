package stock;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostCluster;
import java.time.Duration;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.client.TestRestTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.web.reactive.server.WebTestClient;

/** Tomcat, Netty, a pool, Flyway and Hibernate start once, and use the real database through a failover. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@FencepostCluster(topics = "deliveries", partitions = 1, beforePlay = Database.class)
@TestMethodOrder(MethodOrderer.MethodName.class)
class WarehouseTest {
  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired TestRestTemplate web;
  @Autowired WebTestClient netty;
  @Autowired EmbeddedKafkaBroker broker;

  @Test
  void aStores() {
    deliver("first", 1);
  }

  @Test
  void bFailsOver(Cluster cluster) {
    cluster.fault("crash leader(deliveries-0)");
    deliver("second", 2);
    netty.get().uri("/count").exchange().expectBody(Long.class).isEqualTo(2L);
  }

  @Test
  void cHasSpringsBroker() {
    broker.addTopics("added");
    try (var consumer = new KafkaConsumer<Integer, String>(KafkaTestUtils.consumerProps("reader", "true", broker))) {
      broker.consumeFromAnEmbeddedTopic(consumer, "added");
      kafka.send("added", "value");
      assertEquals("value", KafkaTestUtils.getSingleRecord(consumer, "added").value());
    }
  }

  private void deliver(String id, int count) {
    kafka.send("deliveries", id);
    await().atMost(Duration.ofMinutes(1)).until(() -> web.getForObject("/count", Long.class) == count);
  }
}
