package cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostTest;
import java.io.IOException;
import java.lang.reflect.Method;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** None of these tests passes. The settings steer the fake program. */
class OutcomesTest {
  @Tag("chosen")
  @FencepostTest(seeds = 3)
  void assertion() {
    assertEquals("one", "two");
  }

  @FencepostTest
  void exception() {
    throw new IllegalStateException("outer", new IOException("inner"));
  }

  @FencepostTest
  void wrongFault(Cluster cluster) {
    cluster.fault("explode b1");
  }

  @FencepostTest
  void timeout(Cluster cluster) {
    cluster.waitFor("leader(t-0) != b1");
  }

  @FencepostTest
  void assumption() {
    assumeTrue(false, "no database");
  }

  @FencepostTest(settings = "exit=12")
  void undecidedAssumption() {
    assumeTrue(false);
  }

  @EnabledIf("java.lang.Thread#interrupted")
  @FencepostTest(settings = "exit=12")
  void condition() {}

  @FencepostTest
  void exits() {
    System.exit(0);
  }

  @FencepostTest(drawFaults = true, deferred = true)
  void neverBegins() {}

  @FencepostTest(settings = "starts=2")
  void restarted() {}

  @FencepostTest(settings = "starts=0")
  void neverStarted() {}

  @FencepostTest(settings = "exit=10")
  void invariant() {}

  @FencepostTest(settings = "exit=12")
  void undecided() {}

  @FencepostTest(settings = {"starts=0", "exit=64"})
  void wrongOption() {}

  @Nested
  class Constructor {
    Constructor() {
      throw new IllegalStateException("in the constructor");
    }

    @FencepostTest
    void constructor() {}
  }

  @Nested
  class Before {
    @BeforeAll
    static void fail() {
      throw new IllegalStateException("before all");
    }

    @FencepostTest
    void beforeAll() {}
  }

  @Nested
  class After {
    @AfterAll
    static void fail() {
      throw new IllegalStateException("after all");
    }

    @FencepostTest
    void afterAll() {}
  }

  @Nested
  @ExtendWith(Skipping.class)
  class Intercepted {
    @FencepostTest
    void intercepted() {}
  }

  static class Skipping implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context) {
      invocation.skip();
    }
  }
}
