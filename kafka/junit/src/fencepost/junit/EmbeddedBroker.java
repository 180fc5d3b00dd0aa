package fencepost.junit;

import java.lang.annotation.Annotation;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.commons.support.AnnotationSupport;

/** Offers the play's cluster as an EmbeddedKafkaBroker, which is a class before spring-kafka-test 3.1. */
final class EmbeddedBroker {
  private static final String PACKAGE = "org.springframework.kafka.test.";

  private EmbeddedBroker() {}

  /** Is empty without that type, and beside a leftover @EmbeddedKafka, which provides its own broker. */
  static Optional<Class<?>> typeFor(Class<?> testClass) {
    try {
      ClassLoader loader = testClass.getClassLoader();
      Class<?> type = Class.forName(PACKAGE + "EmbeddedKafkaBroker", false, loader);
      var annotation = Class.forName(PACKAGE + "context.EmbeddedKafka", false, loader).asSubclass(Annotation.class);
      boolean hasOwn = Stream.<Class<?>>iterate(testClass, Objects::nonNull, Class::getEnclosingClass)
          .anyMatch(each -> AnnotationSupport.isAnnotated(each, annotation));
      return hasOwn ? Optional.empty() : Optional.of(type);
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    }
  }

  static Object create(Class<?> type) {
    return BrokerCalls.proxyOf(type, Cluster.current());
  }
}
