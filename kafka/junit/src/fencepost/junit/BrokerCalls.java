package fencepost.junit;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.springframework.aop.framework.ProxyFactory;

/** Answers the methods of Spring's EmbeddedKafkaBroker that a test calls on a running broker. */
final class BrokerCalls implements MethodInterceptor {
  private static final int MOST_POLLS = 600;
  private static final Duration POLL = Duration.ofMillis(100);

  private final Cluster cluster;
  private final Set<String> topics;
  private final int partitions;

  private BrokerCalls(Cluster cluster) {
    this.cluster = cluster;
    PlayOrder order = cluster.scenario().order();
    topics = new LinkedHashSet<>(order.topics());
    partitions = order.partitions();
  }

  static Object proxyOf(Class<?> type, Cluster cluster) {
    ProxyFactory factory = new ProxyFactory();
    factory.setTargetClass(type);
    factory.addAdvice(new BrokerCalls(cluster));
    return factory.getProxy(type.getClassLoader());
  }

  @Override
  public Object invoke(MethodInvocation call) throws InterruptedException {
    Method method = call.getMethod();
    Object[] arguments = call.getArguments();
    return switch (method.getName()) {
      case "getBrokersAsString", "toString" -> cluster.bootstrapServers();
      case "getTopics" -> new LinkedHashSet<>(topics);
      case "getPartitionsPerTopic" -> partitions;
      case "addTopicsWithResults" -> add((Object[]) arguments[0]);
      case "addTopics" -> requireSuccess(add((Object[]) arguments[0]));
      case "consumeFromAnEmbeddedTopic", "consumeFromEmbeddedTopics", "consumeFromAllEmbeddedTopics" ->
          consume(arguments);
      default -> throw new UnsupportedOperationException("The cluster of a play has no " + method.getName()
          + "; use the annotation's elements for its settings, and Cluster.fault to stop a broker");
    };
  }

  /** Takes names or NewTopics. Returns the exception, or null, for each name. */
  private Map<String, Exception> add(Object[] wanted) throws InterruptedException {
    List<NewTopic> all = Arrays.stream(wanted)
        .map(each -> each instanceof String name ? new NewTopic(name, Optional.of(partitions), Optional.empty()) : each)
        .map(NewTopic.class::cast)
        .toList();
    Map<String, Exception> results = new LinkedHashMap<>();
    try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()))) {
      var futures = admin.createTopics(all).values();
      for (NewTopic each : all) {
        try {
          futures.get(each.name()).get();
          results.put(each.name(), null);
          topics.add(each.name());
        } catch (ExecutionException error) {
          results.put(each.name(), error);
        }
      }
    }
    return results;
  }

  private static Void requireSuccess(Map<String, Exception> results) {
    for (Exception error : results.values()) {
      if (error != null) throw new KafkaException(error);
    }
    return null;
  }

  /** The arguments are a consumer, perhaps whether to seek to the end, and perhaps the topics. */
  private Void consume(Object[] arguments) {
    Consumer<?, ?> consumer = (Consumer<?, ?>) arguments[0];
    Object last = arguments[arguments.length - 1];
    consumer.subscribe(last instanceof String one ? List.of(one)
        : last instanceof String[] several ? List.of(several) : new ArrayList<>(topics));
    for (int polls = 0; consumer.assignment().isEmpty(); polls++) {
      if (polls == MOST_POLLS) throw new IllegalStateException("The consumer got no partition within a minute");
      consumer.poll(POLL);
    }
    if (Arrays.asList(arguments).contains(true)) {
      consumer.seekToEnd(consumer.assignment());
    } else {
      consumer.seekToBeginning(consumer.assignment());
    }
    consumer.assignment().forEach(consumer::position); // a seek is lazy
    return null;
  }
}
