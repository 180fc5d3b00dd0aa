package classes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import cases.Events;
import fencepost.junit.BeforePlay;
import fencepost.junit.Cluster;
import fencepost.junit.FencepostCluster;
import fencepost.junit.FencepostTest;
import fencepost.junit.PlaySetup;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of test shares one play for each seed. `third` fails only in the second play, and only after `first`. */
@FencepostCluster(seeds = 2, beforePlay = SharedTest.Preparing.class, outsidePorts = 5432, topics = "a")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedTest {
  private static int earlier;

  static class Preparing implements BeforePlay, AutoCloseable {
    @Override
    public void prepare(PlaySetup play) {
      Events.note("prepare " + play.seed());
      play.outsidePort(3306).property("prepared", "seed " + play.seed());
    }

    @Override
    public void close() {
      Events.note("close");
    }
  }

  @BeforeAll
  static void beforeAll(Cluster cluster) {
    Events.note("beforeAll " + System.getProperty("prepared"));
  }

  @Test
  @Order(1)
  void first() {
    earlier++;
    Events.note("first");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Order(2)
  void second(int number) {
    Events.note("second " + number);
    assertEquals(1, number);
  }

  @Test
  @Order(3)
  void third() {
    Events.note("third");
    assertNotEquals("seed 2, 1", System.getProperty("prepared") + ", " + earlier);
  }

  @RepeatedTest(2)
  @Order(4)
  void repeated() {
    Events.note("repeated");
  }

  @TestFactory
  @Order(5)
  List<DynamicTest> factory() {
    return List.of(dynamicTest("made", () -> Events.note("made")));
  }

  @Test
  void assumed() {
    assumeTrue(false, "no database");
  }

  @Test
  @Disabled("not today")
  void off() {}

  @FencepostTest
  void alone() {
    Events.note("alone after " + earlier);
  }

  @Nested
  class Inner {
    @Test
    void inner() {
      Events.note("inner after " + earlier);
    }
  }
}
