package fencepost.junit;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;

/**
 * Evaluates JUnit's built-in conditions in the build's JVM, so that a disabled test needs neither a play nor the
 * program. All other conditions may run the user's code, and are left to the play.
 */
final class Conditions {
  private static final String PACKAGE = "org.junit.jupiter.api.condition";

  private Conditions() {}

  /** Considers the test's method and each class around it. */
  static Optional<String> whyDisabled(TestDescriptor test, ConfigurationParameters parameters) {
    if (parameters.get("junit.jupiter.conditions.deactivate").isPresent()) return Optional.empty();
    for (TestDescriptor each = test; each != null; each = each.getParent().orElse(null)) {
      Object source = each.getSource().orElse(null);
      Optional<String> reason = source instanceof MethodSource method ? whyDisabled(method.getJavaMethod())
          : source instanceof ClassSource type ? whyDisabled(type.getJavaClass()) : Optional.empty();
      if (reason.isPresent()) return reason;
    }
    return Optional.empty();
  }

  private static Optional<String> whyDisabled(AnnotatedElement element) {
    Optional<Disabled> disabled = AnnotationSupport.findAnnotation(element, Disabled.class);
    if (disabled.isPresent()) return disabled.map(it -> it.value().isBlank() ? element + " is @Disabled" : it.value());
    return AnnotationSupport.findRepeatableAnnotations(element, ExtendWith.class).stream()
        .flatMap(each -> Arrays.stream(each.value()))
        .filter(type -> type.getPackageName().equals(PACKAGE) && !type.getSimpleName().endsWith("abledIfCondition"))
        .flatMap(type -> reasonOf(type, element).stream())
        .findFirst();
  }

  /** These conditions read only the annotated element of their context. */
  private static Optional<String> reasonOf(Class<?> type, AnnotatedElement element) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getName().equals("getElement")) return Optional.of(element);
      throw new UnsupportedOperationException(method.getName());
    };
    Class<ExtensionContext> api = ExtensionContext.class;
    ExtensionContext context = api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] {api}, handler));
    try {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      ConditionEvaluationResult result =
          ((ExecutionCondition) constructor.newInstance()).evaluateExecutionCondition(context);
      return result.isDisabled() ? result.getReason().or(() -> Optional.of("It is disabled")) : Optional.empty();
    } catch (ReflectiveOperationException | RuntimeException error) {
      return Optional.empty(); // Jupiter evaluates the condition again in the play, and reports a malformed one
    }
  }
}
