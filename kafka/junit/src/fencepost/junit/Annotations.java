package fencepost.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.Optional;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;

/** Finds the annotation that gives a test its play. */
final class Annotations {
  private Annotations() {}

  /** Returns the test if it is a {@link FencepostTest}, or else the nearest {@link FencepostCluster} around it. */
  static Optional<TestDescriptor> ownerOf(TestDescriptor test) {
    for (TestDescriptor each = test; each != null; each = each.getParent().orElse(null)) {
      if (of(each).isPresent()) return Optional.of(each);
    }
    return Optional.empty();
  }

  static Optional<Annotation> of(TestDescriptor node) {
    Object source = node.getSource().orElse(null);
    if (source instanceof MethodSource method) return find(method.getJavaMethod(), FencepostTest.class);
    return source instanceof ClassSource type ? find(type.getJavaClass(), FencepostCluster.class) : Optional.empty();
  }

  /** A framework may load the test with its own copy of the annotation. Such a test must be refused, not overlooked. */
  private static Optional<Annotation> find(AnnotatedElement element, Class<? extends Annotation> type) {
    return AnnotationSupport.findAnnotation(element, type).map(Annotation.class::cast).or(() ->
        Arrays.stream(element.getAnnotations())
            .filter(each -> each.annotationType().getName().equals(type.getName()))
            .findFirst());
  }
}
