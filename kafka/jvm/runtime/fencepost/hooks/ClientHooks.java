package fencepost.hooks;

import fencepost.machine.ClientEvents;
import fencepost.machine.VirtualProcess;
import fencepost.scheduler.Baton;
import fencepost.scheduler.Failure;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Reports what Kafka's Java clients tell the user's program. ClientRewriter puts these calls into the clients. They
 * use only the clients' public types, run none of the program's code, and never block, so they do not change a play.
 *
 * <p>The rows are "setting KEY VALUE", "acknowledged TOPIC PARTITION OFFSET TIMESTAMP ACKS LABEL",
 * "sent TOPIC PARTITION TIMESTAMP SERVERS LABEL" for acks=0, "failed TOPIC SENT EXCEPTION LABEL" and
 * "read GROUP TOPIC PARTITION FIRST LAST COUNT".
 */
public final class ClientHooks {
  private static final List<String> SETTINGS = List.of("bootstrap.servers", "default.api.timeout.ms",
      "delivery.timeout.ms", "group.id", "max.block.ms", "request.timeout.ms", "session.timeout.ms");
  private static final int LONGEST_LABEL = 40;

  private ClientHooks() {}

  /** Follows the constructors of ProducerConfig, ConsumerConfig and AdminClientConfig. */
  public static void configured(Object config) {
    Map<?, ?> values = (Map<?, ?>) get(config, "values");
    for (String key : SETTINGS) {
      if (values.get(key) != null) events().add("setting", key, values.get(key).toString());
    }
    if (values.get("transactional.id") == null) return;
    events().add("setting", "transaction.timeout.ms", values.get("transaction.timeout.ms").toString());
  }

  /** Returns a Callback of that type, which reports the record's outcome and then calls the program's own, if any. */
  public static Object sending(Object config, Object record, Object callback, Class<?> type) {
    long sent = Baton.task().scheduler().now();
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getDeclaringClass() == Object.class) return method.invoke(record, arguments);
      completed(config, record, sent, arguments[0], (Throwable) arguments[1]);
      try {
        return callback == null ? null : method.invoke(callback, arguments);
      } catch (InvocationTargetException error) {
        throw error.getCause();
      }
    };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  /** Follows KafkaConsumer.poll. A mock has no config. */
  public static void polled(Object records, Object config) {
    if (config == null || records == null || (Boolean) get(records, "isEmpty")) return;
    if (!(setting(config, "group.id") instanceof String group)) return;
    for (Object partition : (Collection<?>) get(records, "partitions")) {
      List<?> some = (List<?>) call(records, "records", partition);
      if (some.isEmpty()) continue;
      events().add("read", group, get(partition, "topic"), get(partition, "partition"), get(some.get(0), "offset"),
          get(some.get(some.size() - 1), "offset"), some.size());
    }
  }

  private static void completed(Object config, Object record, long sent, Object metadata, Throwable error) {
    if (error == null && "0".equals(setting(config, "acks"))) {
      events().add("sent", get(metadata, "topic"), get(metadata, "partition"), get(metadata, "timestamp"),
          setting(config, "bootstrap.servers").toString(), labelOf(record));
    } else if (error == null) {
      events().add("acknowledged", get(metadata, "topic"), get(metadata, "partition"), get(metadata, "offset"),
          get(metadata, "timestamp"), setting(config, "acks"), labelOf(record));
    } else {
      events().add("failed", get(record, "topic"), sent, error.getClass().getSimpleName(), labelOf(record));
    }
  }

  /** Returns the key, or else the value. The toString of any other type would be the program's code. */
  private static String labelOf(Object record) {
    for (Object part : new Object[] {get(record, "key"), get(record, "value")}) {
      if (part instanceof String || part instanceof Integer || part instanceof Long || part instanceof UUID) {
        String text = part.toString();
        return text.length() > LONGEST_LABEL ? text.substring(0, LONGEST_LABEL) + "..." : text;
      }
    }
    return "";
  }

  private static Object setting(Object config, String key) {
    return ((Map<?, ?>) get(config, "values")).get(key);
  }

  private static Object get(Object target, String name) {
    return call(target, name, null);
  }

  private static Object call(Object target, String name, Object argument) {
    try {
      Class<?> type = target.getClass();
      Method method = argument == null ? type.getMethod(name) : type.getMethod(name, argument.getClass());
      method.setAccessible(true); // a subclass may be private
      return argument == null ? method.invoke(target) : method.invoke(target, argument);
    } catch (ReflectiveOperationException error) {
      throw Failure.of("this release of kafka-clients cannot be watched", error);
    }
  }

  private static ClientEvents events() {
    return VirtualProcess.current().machine().clientEvents();
  }
}
