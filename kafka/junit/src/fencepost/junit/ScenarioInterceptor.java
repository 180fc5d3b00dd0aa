package fencepost.junit;

import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Begins the drawn faults with each test's method, and ends the faults or the scenario with it. */
final class ScenarioInterceptor
    implements ExecutionCondition, BeforeAllCallback, BeforeEachCallback, InvocationInterceptor,
        AfterTestExecutionCallback {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (!Cluster.isOpen() || !scenario().skipsRest()) return ConditionEvaluationResult.enabled("");
    return ConditionEvaluationResult.disabled("It comes after the test that " + Repetition.PROPERTY + " names");
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  /** Jupiter keeps a test that the engine has not taken over, so that the test fails instead of vanishing. */
  @Override
  public void beforeEach(ExtensionContext context) {
    if (Cluster.isOpen()) return;
    throw new PlayException(Refusals.ofBuild().orElse("This test runs only in the test engine \"fencepost\"; add that "
        + "name wherever the build lists its engines"));
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    scenario().beginMethod();
    invocation.proceed();
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
      throws Throwable {
    interceptTestMethod(invocation, method, context);
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context) throws Throwable {
    interceptTestMethod(invocation, null, context);
  }

  /** This comes before @AfterEach, but outside the method's @Timeout, which the recovery must not use up. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    scenario().endMethod();
  }

  private static Scenario scenario() {
    return Cluster.current().scenario();
  }
}
