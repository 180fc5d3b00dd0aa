package fencepost.junit;

import java.lang.annotation.Annotation;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestTemplate;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;

/** Says why a build or a test cannot have a play. */
final class Refusals {
  private Refusals() {}

  /** Names a JUnit or a launcher that is too old. This method must work with any release of JUnit 5. */
  static Optional<String> ofBuild() {
    String jupiter = Test.class.getPackage().getImplementationVersion();
    if (jupiter != null && jupiter.matches("5\\.[0-8](\\D.*)?")) {
      return Optional.of("Fencepost needs JUnit 5.9 or later, but the build has JUnit " + jupiter);
    }
    try {
      String launcher = Class.forName("org.junit.platform.launcher.Launcher").getPackage().getImplementationVersion();
      if (launcher == null || !launcher.matches("1\\.[0-8](\\D.*)?")) return Optional.empty();
      return Optional.of("Fencepost needs junit-platform-launcher 1.9 or later, but the build has " + launcher
          + ", as Surefire 2 does; use maven-surefire-plugin 3");
    } catch (ClassNotFoundException hidden) {
      return Optional.empty();
    }
  }

  static Optional<String> ofJUnit4(Class<?> type) {
    boolean isRefused = AnnotationSupport.isAnnotated(type, FencepostCluster.class) && Arrays.stream(type.getMethods())
        .flatMap(method -> Arrays.stream(method.getAnnotations()))
        .anyMatch(each -> each.annotationType().getName().equals("org.junit.Test"));
    return Optional.of("@FencepostCluster does not support JUnit 4; use org.junit.jupiter.api.Test")
        .filter(reason -> isRefused);
  }

  static Optional<String> ofTest(TestDescriptor test, Options options) {
    MethodSource source = (MethodSource) test.getSource().orElseThrow();
    return ofQuarkus(test).or(() -> Optional.ofNullable(ofDeclaration(test, source, options)))
        .map(reason -> options.name() + " " + reason);
  }

  /** Returns null if there is no reason. */
  private static String ofDeclaration(TestDescriptor test, MethodSource source, Options options) {
    if (!options.isOfClass() && !(options.own() instanceof FencepostTest)) {
      return "cannot run, because the test's class loader has its own copy of fencepost-junit";
    }
    for (Annotation each : options.isOfClass() ? new Annotation[0] : source.getJavaMethod().getAnnotations()) {
      Class<? extends Annotation> type = each.annotationType();
      if (isOrHas(type, TestTemplate.class) || isOrHas(type, TestFactory.class)) {
        return "cannot be combined with @" + type.getSimpleName() + "; put @FencepostCluster on the class instead";
      }
    }
    if (test.getUniqueId().getSegments().stream().anyMatch(each -> each.getType().endsWith("class-template"))) {
      return "cannot be used in a @ParameterizedClass or a @ClassTemplate; write a subclass for each case";
    }
    if (source.getJavaClass().getModule().isNamed()) {
      return "does not support the module path; run the tests on the class path, in Maven with "
          + "-Dsurefire.useModulePath=false";
    }
    if (options.number("seeds") < 1) return "needs seeds >= 1, not " + options.number("seeds");
    if (options.flag("drawFaults")) return null;
    if (options.flag("deferred")) return "has deferred = true, which needs drawFaults = true";
    return options.text("longestFault").isEmpty() ? null : "has a longestFault, which needs drawFaults = true";
  }

  private static Optional<String> ofQuarkus(TestDescriptor test) {
    for (TestDescriptor each = test; each != null; each = each.getParent().orElse(null)) {
      if (!(each.getSource().orElse(null) instanceof ClassSource source)) continue;
      for (Class<?> type = source.getJavaClass(); type != null; type = type.getSuperclass()) {
        Optional<String> name = Arrays.stream(type.getAnnotations())
            .map(Annotation::annotationType)
            .filter(it -> it.getName().matches("io\\.quarkus\\.test\\.junit\\.(\\w+\\.)*Quarkus\\w*Test"))
            .map(Class::getSimpleName)
            .findFirst();
        if (name.isPresent()) {
          return name.map(it -> "does not support @" + it + ", because Quarkus builds the application in class loaders "
              + "of its own; test your Kafka code in a class without it, or use `fencepost serve --drill`");
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isOrHas(Class<? extends Annotation> type, Class<? extends Annotation> wanted) {
    return type == wanted || AnnotationSupport.isAnnotated(type, wanted);
  }
}
