package played;

import static org.junit.jupiter.api.Assertions.assertEquals;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostCluster;
import fencepost.junit.FencepostTest;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

/** A fault kills a service at an exact moment, while the test goes on. */
@FencepostCluster
class ServiceTest {
  private final List<String> booked = new CopyOnWriteArrayList<>();

  /** Tells each caller how often its main method has run. */
  static final class Counting {
    private static int starts;

    static void main(String[] arguments) throws IOException {
      starts++;
      try (var server = new ServerSocket(8080)) {
        while (true) {
          try (Socket caller = server.accept()) {
            caller.getOutputStream().write((starts + " " + String.join("|", arguments)).getBytes());
          }
        }
      }
    }
  }

  @Test
  void beforeCommit(Cluster cluster) throws InterruptedException {
    cluster.startService(() -> book("before", false));
    cluster.fault("crash service before commit");
    Clients.send("before", "one");
    Clients.await(Duration.ofMinutes(2), () -> booked.size() > 1);
    assertEquals(List.of("one"), booked);
  }

  @Test
  void afterCommit(Cluster cluster) throws InterruptedException {
    cluster.startService(() -> book("after", true));
    cluster.fault("crash service after commit");
    Clients.send("after", "one");
    Thread.sleep(10_000);
    Clients.send("after", "two");
    Clients.await(Duration.ofMinutes(2), () -> !booked.isEmpty());
    assertEquals(List.of("two"), booked);
  }

  @Test
  void ownClasses(Cluster cluster) throws Exception {
    try (var service = cluster.startService(Counting.class, "a b", "", "é")) {
      Thread.sleep(3000);
      cluster.fault("crash " + service.name());
      Thread.sleep(4000);
      try (var socket = new Socket("localhost", 8080)) {
        assertEquals("1 a b||é", new String(socket.getInputStream().readAllBytes()));
      }
      Clients.send("own", "one");
    }
  }

  @FencepostTest(seeds = 20, drawFaults = true)
  void drawnLoss(Cluster cluster) throws InterruptedException {
    feed(cluster, true);
    assertEquals(10, Set.copyOf(booked).size());
  }

  @FencepostTest(seeds = 20, drawFaults = true)
  void drawnCopy(Cluster cluster) throws InterruptedException {
    feed(cluster, false);
    assertEquals(10, booked.size());
  }

  @FencepostTest(seeds = 5, drawFaults = true)
  void drawnTwin(Cluster cluster) throws InterruptedException {
    feed(cluster, false);
    assertEquals(10, Set.copyOf(booked).size());
  }

  private void feed(Cluster cluster, boolean commitsFirst) throws InterruptedException {
    cluster.startService(() -> book("orders", commitsFirst));
    try (var producer = Clients.producer()) {
      for (int i = 0; i < 10; i++) {
        Clients.send(producer, "orders", "order " + i);
        int count = i + 1;
        Clients.await(Duration.ofMinutes(1), () -> Set.copyOf(booked).size() == count);
      }
    }
    cluster.endFaults();
    Clients.await(Duration.ofMinutes(1), () -> Set.copyOf(booked).size() == 10);
  }

  private void book(String topic, boolean commitsFirst) {
    try (var consumer = Clients.member(topic)) {
      consumer.subscribe(List.of(topic));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) continue;
        if (!commitsFirst) records.forEach(each -> booked.add(each.value()));
        try {
          consumer.commitSync();
        } catch (KafkaException error) {
          continue;
        }
        if (commitsFirst) records.forEach(each -> booked.add(each.value()));
      }
    }
  }
}
