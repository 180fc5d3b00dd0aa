package stock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostCluster;
import java.net.ConnectException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the virtual clock and the real database affect each other. */
@FencepostCluster(topic = "orders:1", beforePlay = Database.class)
class LocksTest {
  private static final String ADD = "update counter set n = n + 1";

  private Connection database;

  @BeforeEach
  void createCounter() throws SQLException {
    database = Database.connect();
    database.createStatement().execute("create table counter (n int)");
    database.createStatement().execute("insert into counter values (0)");
  }

  @AfterEach
  void dropCounter() throws SQLException {
    database.setAutoCommit(true);
    database.createStatement().execute("drop table counter");
    database.close();
  }

  @Test
  void answersTakeNoTime() throws SQLException {
    long start = System.nanoTime();
    for (int i = 0; i < 200; i++) database.createStatement().execute(ADD);
    assertEquals(start, System.nanoTime());
    assertEquals(200, counter());
  }

  @Test
  void otherPortsStayClosed() {
    int port = Integer.getInteger("unlisted.port");
    String message = assertThrows(ConnectException.class, () -> new Socket("localhost", port).close()).getMessage();
    assertTrue(message.contains("list " + port + " as an outside port"), message);
  }

  @Test
  void lockOutlastsFailover(Cluster cluster) throws Exception {
    try (var other = Database.connect(); var producer = producerFor(cluster)) {
      database.setAutoCommit(false);
      database.createStatement().execute(ADD);
      var waiter = new FutureTask<>(() -> other.createStatement().execute(ADD));
      new Thread(waiter).start();
      cluster.fault("crash leader(orders-0)");
      producer.send(new ProducerRecord<>("orders", "order")).get();
      assertFalse(waiter.isDone());
      database.commit();
      waiter.get();
      assertEquals(2, counter());
    }
  }

  @Test
  void crashRollsBack(Cluster cluster) throws Exception {
    var hasLock = new CountDownLatch(1);
    cluster.startService(() -> {
      Connection own = Database.connect();
      own.setAutoCommit(false);
      own.createStatement().execute("update counter set n = 100");
      hasLock.countDown();
      new CountDownLatch(1).await();
    });
    hasLock.await();
    cluster.fault("crash service for 1m");
    database.createStatement().execute(ADD);
    assertEquals(1, counter());
    try (var producer = producerFor(cluster)) {
      producer.send(new ProducerRecord<>("orders", "order")).get();
    }
  }

  private static KafkaProducer<String, String> producerFor(Cluster cluster) {
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers());
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private int counter() throws SQLException {
    var rows = database.createStatement().executeQuery("select n from counter");
    rows.next();
    return rows.getInt(1);
  }
}
