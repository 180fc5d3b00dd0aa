package classes;

import fencepost.junit.BeforePlay;
import fencepost.junit.FencepostCluster;
import fencepost.junit.PlaySetup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Each nested class has its own play, which goes wrong in another way. The settings steer the fake program. */
class BrokenTest {
  @Nested
  @FencepostCluster
  @TestMethodOrder(MethodOrderer.MethodName.class)
  class Exits {
    @Test
    void exits1() {}

    @Test
    void exits2() {
      System.exit(0);
    }

    @Test
    void exits3() {}
  }

  @Nested
  @FencepostCluster
  class Before {
    @BeforeAll
    static void fail() {
      throw new IllegalStateException("before all");
    }

    @Test
    void beforeAll() {}
  }

  @Nested
  @FencepostCluster
  class After {
    @AfterAll
    static void fail() {
      throw new IllegalStateException("after all");
    }

    @Test
    void afterAll() {}
  }

  @Nested
  @FencepostCluster(settings = "exit=10")
  class Late {
    @Test
    void late() {}
  }

  @Nested
  @FencepostCluster(settings = {"starts=0", "exit=64"})
  class Wrong {
    @Test
    void wrong() {}
  }

  @Nested
  @FencepostCluster(beforePlay = Absent.class)
  class Unprepared {
    @Test
    void unprepared() {}
  }

  @Nested
  @FencepostCluster(drawFaults = true, deferred = true)
  class Deferring {
    @Test
    void deferring() {}
  }

  static class Absent implements BeforePlay {
    @Override
    public void prepare(PlaySetup play) {
      Assumptions.assumeTrue(false, "no Docker");
    }
  }
}
