package fencepost.junit;

import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;

/** What the build tool is told about one test or container. `thrown` is null after a pass. */
record Result(Kind kind, Throwable thrown) {
  /** Over several seeds, the last of these kinds counts. A PREVENTED test was aborted before its method began. */
  enum Kind { SKIPPED, PASSED, ABORTED, PREVENTED, FAILED }

  static Result passed() {
    return new Result(Kind.PASSED, null);
  }

  static Result failed(Throwable thrown) {
    return new Result(Kind.FAILED, thrown);
  }

  /** Keeps this result unless the later one is worse. */
  Result worseOf(Result later) {
    return Stream.of(this, later).max(Comparator.comparing(Result::kind)).orElseThrow();
  }

  /** Whether another seed could still fail the test. An assumption inside the method may hold there. */
  boolean isOpen() {
    return kind == Kind.PASSED || kind == Kind.ABORTED;
  }

  TestExecutionResult forJUnit() {
    if (kind == Kind.PASSED) return TestExecutionResult.successful();
    return kind == Kind.FAILED ? TestExecutionResult.failed(thrown) : TestExecutionResult.aborted(thrown);
  }
}
