package fencepost.junit;

import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Gives a Spring test inside a play the bean that {@code @EmbeddedKafka} gave it. Only Spring loads this class. */
public final class SpringBroker implements ContextCustomizerFactory {
  private static final String NAME = "embeddedKafka";

  /** Spring calls this constructor. */
  public SpringBroker() {}

  @Override
  public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> unused) {
    if (!Cluster.isOpen()) return null;
    return EmbeddedBroker.typeFor(testClass).map(Registration::new).orElse(null);
  }

  /** Equal customizers let nested tests share their context. */
  private record Registration(Class<?> type) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      context.getBeanFactory().registerSingleton(NAME, EmbeddedBroker.create(type));
    }
  }
}
