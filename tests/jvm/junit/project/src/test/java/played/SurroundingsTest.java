package played;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostTest;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A play gives a test the surroundings that Maven gives it. */
class SurroundingsTest {
  @RegisterExtension static final BeforeEachCallback CONFIGURED = context ->
      assertEquals("by Surefire", context.getConfigurationParameter("configured").orElseThrow());

  @BeforeAll
  static void hasResources() {
    assertNotEquals(null, SurroundingsTest.class.getResource("/note.txt"));
  }

  @Test
  void underMaven() throws IOException {
    checkSurroundings("maven");
  }

  @FencepostTest(topic = "orders:1")
  void inThePlay(Cluster cluster) throws IOException {
    checkSurroundings("play");
    assertEquals(cluster.bootstrapServers(), System.getProperty("spring.kafka.bootstrap-servers"));

    String leader = cluster.state("leader(orders-0)");
    String moved = "leader(orders-0) != " + leader;
    assertThrows(IllegalArgumentException.class, () -> cluster.fault("explode " + leader));
    assertThrows(AssertionError.class, () -> cluster.waitFor(moved, Duration.ofSeconds(1)));
    cluster.fault("stop " + leader + " for 5s");
    assertNotEquals(leader, cluster.waitFor(moved));

    new Thread(SurroundingsTest::neverEnd).start();
    Runtime.getRuntime().addShutdownHook(new Thread(SurroundingsTest::neverEnd));
  }

  /** Fails on purpose, so that the message shows the drawn faults. */
  @FencepostTest(drawFaults = true, deferred = true)
  void drawn(Cluster cluster) {
    var orders = new OrderService(cluster.bootstrapServers());
    orders.place("before");
    cluster.beginFailure();
    orders.place("during");
    LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
    cluster.endFaults();
    assertEquals(List.of(), orders.readAll());
  }

  private static void checkSurroundings(String name) throws IOException {
    assertTrue(SurroundingsTest.class.desiredAssertionStatus());
    assertEquals("a \"b\" \\ $HOME #\n@c", System.getProperty("awkward"));
    assertEquals("from the pom", System.getenv("GREETING"));
    assertEquals(Path.of(System.getProperty("basedir")), Path.of("").toAbsolutePath());
    assertEquals(System.getProperty("basedir"), new File("").getAbsolutePath());
    assertEquals("a resource\n", Files.readString(Path.of("src/test/resources/note.txt")));

    File folder = new File("target/" + name + "/files");
    assertTrue(folder.mkdirs());
    File first = File.createTempFile("first", "", folder);
    File second = new File(folder, "second");
    try (var out = new FileOutputStream(first)) {
      out.write(7);
    }
    assertTrue(first.renameTo(second));
    assertEquals(List.of(second), List.of(folder.listFiles()));
    assertEquals(1, second.length());
    assertEquals(second.getCanonicalPath(), second.toPath().toRealPath().toString());
    try (var in = new FileInputStream(second); var random = new RandomAccessFile(second, "r")) {
      assertEquals(List.of(7, 7), List.of(in.read(), random.read()));
    }
    Files.copy(second.toPath(), Path.of("target", name, "kept"));
    assertTrue(second.delete());
    assertFalse(second.exists());
  }

  private static void neverEnd() {
    while (true) LockSupport.park();
  }
}
