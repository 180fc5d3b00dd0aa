package fencepost.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.opentest4j.TestAbortedException;

/** Runs the tests of a {@link FencepostCluster} inside their play, and notes the outcome of each. */
final class ClassRun implements TestExecutionListener {
  private final Scenario scenario;
  private final PlayOrder order;
  private final Journal journal;
  private boolean isWhole; // so that a repetition of the class has the same earlier tests
  private String lastId = "";
  private boolean hasFailed;
  private boolean hasPassedTest;

  ClassRun(Scenario scenario, Journal journal) {
    this.scenario = scenario;
    this.journal = journal;
    order = scenario.order();
  }

  /** Returns whether anything has prevented a pass. */
  boolean run() {
    Launcher launcher = InnerLauncher.create();
    TestPlan whole = launcher.discover(InnerLauncher.requestFor(List.of(order.classId()), this::keepOwn));
    List<TestIdentifier> methods = new ArrayList<>();
    whole.getRoots().forEach(root -> addMethods(whole, root, methods));
    for (TestIdentifier each : methods) {
      if (repeatNameOf(each).equals(order.lastTest())) lastId = each.getUniqueId();
    }
    Set<String> selected = Set.copyOf(order.testIds());
    isWhole = !lastId.isEmpty() || methods.stream().map(TestIdentifier::getUniqueId).allMatch(selected::contains);
    if (isWhole) {
      launcher.execute(whole, this);
    } else {
      launcher.execute(InnerLauncher.requestFor(order.testIds()), this);
    }
    if (isWhole && lastId.isEmpty() && hasPassedTest && scenario.isStillDeferring()) {
      throw new PlayException("The class defers its faults, but no test calls beginFailure()");
    }
    return hasFailed;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    journal.add(Outcome.unfinished(subjectOf(test)));
    if (test.isTest()) scenario.beginTest();
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    journal.add(Outcome.of(subjectOf(test), Outcome.Status.SKIPPED, new TestAbortedException(reason)));
    if (test.getUniqueId().equals(lastId)) scenario.skipRest();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Throwable thrown = result.getThrowable().orElse(null);
    Outcome.Status status = switch (result.getStatus()) {
      case SUCCESSFUL -> Outcome.Status.PASSED;
      case ABORTED -> Outcome.Status.ABORTED;
      case FAILED -> Outcome.Status.FAILED;
    };
    if (status == Outcome.Status.PASSED && test.isTest() && !scenario.hasMethodBegun()) {
      status = Outcome.Status.FAILED;
      thrown = new PlayException("The test's method never ran in the play");
    }
    if (status != Outcome.Status.PASSED && thrown == null) thrown = new PlayException("JUnit gives no reason");
    if (status == Outcome.Status.FAILED) thrown.printStackTrace();
    Findings findings = test.isTest() ? scenario.endTest(status == Outcome.Status.FAILED) : Findings.none();
    hasPassedTest |= status == Outcome.Status.PASSED && test.isTest();
    hasFailed |= status == Outcome.Status.FAILED || !findings.doubts().isEmpty();
    journal.add(Outcome.of(subjectOf(test), status, thrown).with(scenario.hasMethodBegun(), findings));
    if (test.getUniqueId().equals(lastId)) scenario.skipRest();
  }

  /** A @FencepostTest, and a nested class with its own annotation, have other plays. */
  private FilterResult keepOwn(TestDescriptor test) {
    return FilterResult.includedIf(
        Annotations.ownerOf(test).filter(owner -> owner.getUniqueId().toString().equals(order.classId())).isPresent());
  }

  private static void addMethods(TestPlan plan, TestIdentifier node, List<TestIdentifier> methods) {
    if (node.getSource().orElse(null) instanceof MethodSource) methods.add(node);
    plan.getChildren(node).forEach(child -> addMethods(plan, child, methods));
  }

  private Outcome.Subject subjectOf(TestIdentifier test) {
    return new Outcome.Subject(test.getUniqueId(), test.getDisplayName(), test.getLegacyReportingName(), test.isTest(),
        isWhole ? repeatNameOf(test) : "");
  }

  /** The name needs no quotes in a shell. */
  private static String repeatNameOf(TestIdentifier test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource source)) return "";
    return (source.getClassName().replaceFirst(".*[.$]", "") + "." + source.getMethodName())
        .replaceAll("[^\\p{L}\\p{N}.]", "_");
  }
}
