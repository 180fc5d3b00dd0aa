package fencepost.junit;

import java.lang.reflect.Constructor;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Supplies parameters of the type {@link Cluster} inside a play, and of Spring's EmbeddedKafkaBroker. Both annotations
 * register it. Before JUnit 5.12, the class of a {@link FencepostTest} needs it in {@code @ExtendWith} if a constructor
 * or a {@code @BeforeAll} method takes the cluster.
 */
public final class ClusterResolver implements ParameterResolver {
  /** JUnit calls this constructor. */
  public ClusterResolver() {}

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    if (type == Cluster.class) return true;
    // Spring supplies a parameter that has @Autowired, or whose constructor has.
    boolean isOfSpring = parameter.getParameter().getAnnotations().length > 0
        || parameter.getDeclaringExecutable() instanceof Constructor<?> own && own.getAnnotations().length > 0;
    return !isOfSpring && context.getTestClass().flatMap(EmbeddedBroker::typeFor).filter(type::equals).isPresent();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == Cluster.class ? Cluster.current() : EmbeddedBroker.create(type);
  }
}
