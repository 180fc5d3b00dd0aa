package played;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostCluster;
import fencepost.junit.FencepostTest;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Each harm fails only the method during which it happens, and the next method finds a sound cluster. */
@FencepostCluster(topic = {"orders:1", "single:1:1"}, until = "3m")
@TestMethodOrder(MethodOrderer.MethodName.class)
class SequenceTest {
  @Test
  @Timeout(40)
  void aLeavesFaults(Cluster cluster) {
    cluster.fault("crash leader(orders-0)");
    cluster.fault("slow_disk follower(orders-0) by 5ms");
    cluster.fault("delay application from brokers by 20ms");
    Clients.send("orders", "first");
  }

  @Test
  void bHasRecovered(Cluster cluster) {
    assertEquals(3, cluster.state("isr(orders-0)").split(" ").length);
    assertThrows(IllegalArgumentException.class, () -> cluster.fault("heal all"));
    Clients.send("orders", "second");
  }

  @Test
  void cLoses(Cluster cluster) throws InterruptedException {
    lose(cluster);
  }

  @Test
  void cLosesUnanswered(Cluster cluster) throws InterruptedException {
    sendUnanswered(cluster, "power_loss leader(orders-0) for 20s");
  }

  @Test
  void cSendsLate(Cluster cluster) throws InterruptedException {
    sendUnanswered(cluster, "cut application from leader(orders-0) for 20s");
  }

  @Test
  void dKillsThread() throws InterruptedException {
    Thread thread = new Thread(() -> Integer.parseInt("none"), "worker");
    thread.start();
    thread.join();
  }

  @Test
  void eMissesFault(Cluster cluster) {
    cluster.fault("crash b2 for 5s");
  }

  @Test
  void eOnlyPolls(Cluster cluster) throws InterruptedException {
    cluster.startService(() -> {
      var consumer = Clients.member("idle");
      consumer.subscribe(List.of("orders"));
      while (true) consumer.poll(Duration.ofSeconds(1));
    });
    Thread.sleep(5000);
    cluster.fault("stop leader(orders-0) for 5s");
  }

  @Test
  void fStopsBrokers(Cluster cluster) {
    cluster.fault("stop brokers");
    for (String server : cluster.bootstrapServers().split(",")) {
      assertThrows(ConnectException.class, () -> new Socket(server.split(":")[0], 9092).close());
    }
  }

  @Test
  void gCrashesOnlyReplica(Cluster cluster) {
    cluster.fault("crash leader(single-0) for 5s");
    Clients.send("single", "first");
  }

  @Test
  void hMissesMoment(Cluster cluster) {
    cluster.fault("crash b1 before commit");
    Clients.send("orders", "third");
  }

  @Test
  void iHangs() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  @Test
  void jComesTooLate() {}

  @FencepostTest(topic = "orders:1")
  void losesAlone(Cluster cluster) throws InterruptedException {
    lose(cluster);
  }

  @FencepostTest(topic = "orders:1", expect = "records_lost <= 3")
  void mayLose(Cluster cluster) throws InterruptedException {
    lose(cluster);
  }

  @FencepostTest(topic = "orders:1", expect = "records_lost <= 2")
  void losesTooMuch(Cluster cluster) throws InterruptedException {
    lose(cluster);
  }

  @FencepostTest
  void hasNoClient() {}

  private static void sendUnanswered(Cluster cluster, String fault) throws InterruptedException {
    try (var producer = Clients.producer("acks", "0")) {
      Clients.send(producer, "orders", "kept");
      Thread.sleep(1000);
      cluster.fault(fault);
      Clients.send(producer, "orders", "unanswered");
    }
  }

  /** The leader acknowledges three records that no follower gets. */
  private static void lose(Cluster cluster) throws InterruptedException {
    try (var producer = Clients.producer("acks", "1")) {
      Clients.send(producer, "orders", "kept");
      Thread.sleep(1000);
      cluster.fault("cut leader(orders-0) from brokers,controllers for 20s");
      for (int i = 1; i <= 3; i++) Clients.send(producer, "orders", "lost " + i);
      Thread.sleep(15_000);
    }
  }
}
