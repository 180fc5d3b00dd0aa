package fencepost.junit;

import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/** Runs a {@link FencepostTest} inside its play. What happens to its classes counts for the method. */
final class MethodRun implements TestExecutionListener {
  private final Scenario scenario;
  private final Journal journal;
  private Throwable failure;
  private Throwable abortion;
  private boolean hasPassed;

  MethodRun(Scenario scenario, Journal journal) {
    this.scenario = scenario;
    this.journal = journal;
  }

  /** Returns whether the test has failed. */
  boolean run() {
    InnerLauncher.create().execute(InnerLauncher.requestFor(scenario.order().testIds()), this);
    if (failure == null && abortion == null) failure = flawOfPass().map(PlayException::new).orElse(null);
    if (failure != null) failure.printStackTrace();
    Outcome.Status status =
        failure != null ? Outcome.Status.FAILED : abortion != null ? Outcome.Status.ABORTED : Outcome.Status.PASSED;
    Outcome.Subject subject = Outcome.Subject.withId(scenario.order().testIds().get(0));
    Outcome outcome = Outcome.of(subject, status, failure != null ? failure : abortion);
    journal.add(outcome.with(scenario.hasMethodBegun(), Findings.none()));
    return failure != null;
  }

  /** The build tool has already heard of the test's start, so the test counts as aborted. */
  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    abortion = new TestAbortedException(reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Throwable thrown = result.getThrowable().orElseGet(() -> new PlayException("JUnit gives no reason"));
    if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
      hasPassed |= test.isTest();
    } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      abortion = thrown;
    } else if (failure == null) {
      failure = thrown;
    } else if (failure != thrown) {
      failure.addSuppressed(thrown);
    }
  }

  private Optional<String> flawOfPass() {
    if (!hasPassed || !scenario.hasMethodBegun()) return Optional.of("The test's method never ran in the play");
    if (scenario.isStillDeferring()) return Optional.of("The test defers its faults, but never calls beginFailure()");
    return Optional.empty();
  }
}
