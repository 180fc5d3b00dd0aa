package fencepost.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;

/** Walks the engine's tree, starts the plays, and reports each result under its test's own name. */
final class Execution {
  private final PlayedTests.Build build;
  private final EngineExecutionListener listener;
  private final Map<TestDescriptor, PlayedTests> played = new HashMap<>(); // by the node with the annotation

  Execution(PlayedTests.Build build, EngineExecutionListener listener) {
    this.build = build;
    this.listener = listener;
  }

  void execute(TestDescriptor node) {
    if (isMethod(node)) {
      executeMethod(node);
      return;
    }
    listener.executionStarted(node);
    if (node instanceof RefusedClass refused) {
      listener.executionFinished(node, TestExecutionResult.failed(new PlayException(refused.reason())));
      return;
    }
    List.copyOf(node.getChildren()).forEach(this::execute);
    Result ofClass = played.containsKey(node) ? played.remove(node).ofClass() : Result.passed();
    listener.executionFinished(node, ofClass.forJUnit());
  }

  private void executeMethod(TestDescriptor test) {
    TestDescriptor owner = Annotations.ownerOf(test).orElseThrow();
    Optional<String> reason = Conditions.whyDisabled(test, build.parameters());
    Optional<String> refusal = Refusals.ofTest(test, optionsOf(owner));
    if (reason.isPresent()) {
      listener.executionSkipped(test, reason.get());
    } else if (refusal.isPresent()) {
      listener.executionStarted(test);
      listener.executionFinished(test, TestExecutionResult.failed(new PlayException(refusal.get())));
    } else if (owner == test) { // the build tool then measures the time of the plays
      listener.executionStarted(test);
      listener.executionFinished(test, play(owner).resultOf(PlayedTests.idOf(test)).forJUnit());
    } else {
      report(test, played.computeIfAbsent(owner, this::play));
    }
  }

  private PlayedTests play(TestDescriptor owner) {
    List<TestDescriptor> tests =
        methodsIn(owner).filter(each -> Annotations.ownerOf(each).orElseThrow() == owner).toList();
    PlayedTests plays = new PlayedTests(owner, tests, optionsOf(owner), build);
    plays.play();
    return plays;
  }

  private void report(TestDescriptor node, PlayedTests plays) {
    Result result = plays.resultOf(PlayedTests.idOf(node));
    if (result.kind() == Result.Kind.SKIPPED) {
      listener.executionSkipped(node, result.thrown().getMessage());
      return;
    }
    listener.executionStarted(node);
    for (Outcome.Subject each : plays.childrenOf(PlayedTests.idOf(node))) {
      TestDescriptor child = new MirroredNode(each, node);
      node.addChild(child);
      listener.dynamicTestRegistered(child);
      report(child, plays);
    }
    listener.executionFinished(node, result.forJUnit());
  }

  private static Options optionsOf(TestDescriptor owner) {
    Optional<TestDescriptor> around = owner.getParent().filter(it -> isMethod(owner)).flatMap(Annotations::ownerOf);
    return new Options(Annotations.of(owner).orElseThrow(), around.flatMap(Annotations::of));
  }

  private static Stream<TestDescriptor> methodsIn(TestDescriptor node) {
    return isMethod(node) ? Stream.of(node) : node.getChildren().stream().flatMap(Execution::methodsIn);
  }

  private static boolean isMethod(TestDescriptor node) {
    return node.getSource().orElse(null) instanceof MethodSource;
  }
}
