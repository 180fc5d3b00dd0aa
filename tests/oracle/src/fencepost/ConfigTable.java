package fencepost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Prints tools/wire/config_defaults.inc. It has the broker keys of this release, with their history from
 * defaults.jsonl, and the topic keys of all releases, from each release's own LogConfig.
 */
public final class ConfigTable {
  private static final Pattern RANGE = Pattern.compile("\\[(-?\\d+),\\.\\.\\.(?:,(\\d+))?\\](?: or (-?\\d+))?");

  private record Definition(String type, boolean isInternal, String validator) {}

  /** The releases from `first` to `last`, by their positions, define a key alike. */
  private record Span(Definition definition, int first, int last) {}

  private static String usual(ConfigDef.ConfigKey key) {
    return key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
  }

  private static void print(ConfigDef.ConfigKey key, String middle, String value) {
    String head = "{\"" + key.name + "\", " + ConfigType.valueOf(key.type.name()).id() + ", " + middle + ",";
    String tail = (value == null ? "nullptr" : "\"" + value + "\"") + "},";
    printRow(head, tail);
  }

  private static void printRow(String head, String tail) {
    System.out.println(head + (head.length() + tail.length() < 120 ? " " : "\n ") + tail);
  }

  private static Object member(Object owner, String name) throws ReflectiveOperationException {
    return owner.getClass().getField(name).get(owner);
  }

  /** Some validators are lambdas, so only their descriptions show their limits. */
  private static String validator(Object validator) {
    if (validator == null) return "{}";
    String type = validator.getClass().getSimpleName();
    String text = validator.toString();
    Matcher range = RANGE.matcher(text);
    if (range.matches()) {
      return "{Validator::Kind::range, \"" + Objects.toString(range.group(3), "") + "\", " + range.group(1)
          + (range.group(2) == null ? "" : ", " + range.group(2)) + "}";
    }
    if (type.equals("ValidString") || type.equals("ValidList")) {
      return "{Validator::Kind::choices, \"" + text.replaceAll("[\\[\\] ]", "") + "\"}";
    }
    if (type.startsWith("ThrottledReplicaListValidator")) return "{Validator::Kind::replicas}";
    if (type.contains("VersionValidator")) return "{Validator::Kind::version}";
    throw new IllegalStateException("unknown validator " + type + ": " + text);
  }

  /** LogConfig was a Scala object before it moved to the storage module. */
  private static Map<?, ?> topicKeys(ClassLoader loader) throws ReflectiveOperationException {
    boolean isScala = loader.getResource("kafka/log/LogConfig$.class") != null;
    Class<?> owner = loader.loadClass(isScala ? "kafka.log.LogConfig$" : LogConfig.class.getName());
    for (Field field : owner.getDeclaredFields()) {
      if (!field.getName().endsWith("configDef") && !field.getName().equals("CONFIG")) continue;
      field.setAccessible(true);
      Object definition = field.get(isScala ? owner.getField("MODULE$").get(null) : null);
      return (Map<?, ?>) definition.getClass().getMethod("configKeys").invoke(definition);
    }
    throw new IllegalStateException("this version of Kafka keeps the settings of topics elsewhere");
  }

  private static Map<String, Definition> definitions(Path jars) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (File jar : jars.toFile().listFiles()) urls.add(jar.toURI().toURL());
    Map<String, Definition> found = new TreeMap<>();
    try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader); // ConfigDef loads default classes through it
      for (Object key : topicKeys(loader).values()) {
        boolean isInternal = Arrays.stream(key.getClass().getFields())
            .anyMatch(field -> field.getName().equals("internalConfig")) && (Boolean) member(key, "internalConfig");
        found.put((String) member(key, "name"),
            new Definition(member(key, "type").toString(), isInternal, validator(member(key, "validator"))));
      }
    } finally {
      Thread.currentThread().setContextClassLoader(ConfigTable.class.getClassLoader());
    }
    return found;
  }

  private static void printTopicKeys(String build, List<String> releases) throws Exception {
    Map<String, List<Span>> history = new TreeMap<>();
    for (int i = 0; i < releases.size(); ++i) {
      for (var entry : definitions(Path.of(build, releases.get(i) + "-broker", "jars")).entrySet()) {
        List<Span> spans = history.computeIfAbsent(entry.getKey(), key -> new ArrayList<>());
        Span latest = spans.isEmpty() ? null : spans.get(spans.size() - 1);
        boolean continues = latest != null && latest.last == i - 1 && latest.definition.equals(entry.getValue());
        if (continues) spans.remove(latest);
        spans.add(new Span(entry.getValue(), continues ? latest.first : i, i));
      }
    }
    List<String> lines = releases.stream().map(release -> release.substring(0, release.lastIndexOf('.'))).toList();
    history.forEach((name, spans) -> {
      ConfigDef.ConfigKey newest = LogConfig.configKeys().get(name);
      for (Span span : spans) {
        String head = String.format("{\"%s\", %s, \"%s\", \"%s\", \"%s\", %s,", name,
            ConfigType.valueOf(span.definition.type).id(), lines.get(span.first),
            span.last == lines.size() - 1 ? "" : lines.get(span.last),
            ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.getOrDefault(name, ""),
            newest == null || span.definition.isInternal ? "nullptr" : "\"" + usual(newest) + "\"");
        printRow(head, span.definition.validator + "},");
      }
    });
  }

  /** The arguments are this release, defaults.jsonl, the folder with the fetched jars, and all releases in order. */
  public static void main(String[] arguments) throws Exception {
    System.out.println("// The defaults and limits of Apache Kafka's settings. `tests/oracle/run configs " + arguments[0] + "` writes this file.");
    System.out.println("constexpr auto kBrokerDefaults = std::to_array<BrokerDefault>({");
    var brokerKeys = KafkaConfig.configDef().configKeys();
    for (String line : Files.readAllLines(Path.of(arguments[1]))) {
      JsonNode row = new ObjectMapper().readTree(line);
      ConfigDef.ConfigKey key = brokerKeys.get(row.path("key").asText());
      if (!row.path("of").asText().equals("broker") || key == null || key.internalConfig) continue;
      boolean isReadOnly = !DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS.contains(key.name);
      row.get("since").fields().forEachRemaining(since -> print(key, isReadOnly + ", \"" + since.getKey() + ".0\"",
          since.getValue().isTextual() ? since.getValue().asText() : usual(key)));
    }
    System.out.println("});\nconstexpr auto kTopicKeys = std::to_array<TopicKey>({");
    printTopicKeys(arguments[2], List.of(arguments).subList(3, arguments.length));
    System.out.println("});");
  }
}
