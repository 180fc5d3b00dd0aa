package fencepost.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.platform.commons.support.AnnotationSupport;

/** Offers the play's cluster as an EmbeddedKafkaBroker, which is an interface since spring-kafka-test 3.1. */
final class EmbeddedBroker {
  private static final String PACKAGE = "org.springframework.kafka.test.";

  private EmbeddedBroker() {}

  /** Is empty without that interface, and beside a leftover @EmbeddedKafka, which provides its own broker. */
  static Optional<Class<?>> typeFor(Class<?> testClass) {
    try {
      ClassLoader loader = testClass.getClassLoader();
      Class<?> type = Class.forName(PACKAGE + "EmbeddedKafkaBroker", false, loader);
      var annotation = Class.forName(PACKAGE + "context.EmbeddedKafka", false, loader).asSubclass(Annotation.class);
      boolean hasOwn = Stream.<Class<?>>iterate(testClass, Objects::nonNull, Class::getEnclosingClass)
          .anyMatch(each -> AnnotationSupport.isAnnotated(each, annotation));
      return type.isInterface() && !hasOwn ? Optional.of(type) : Optional.empty();
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    }
  }

  static Object create(Class<?> type) {
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new BrokerCalls(Cluster.current()));
  }
}
