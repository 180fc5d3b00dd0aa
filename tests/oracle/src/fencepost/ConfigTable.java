package fencepost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.TreeMap;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints tools/wire/config_defaults.inc: the keys of this release, with their history from defaults.jsonl. */
public final class ConfigTable {
  private static String usual(ConfigDef.ConfigKey key) {
    return key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
  }

  private static void print(ConfigDef.ConfigKey key, String middle, String value) {
    String head = "{\"" + key.name + "\", " + ConfigType.valueOf(key.type.name()).id() + ", " + middle + ",";
    String tail = (value == null ? "nullptr" : "\"" + value + "\"") + "},";
    System.out.println(head + (head.length() + tail.length() < 120 ? " " : "\n ") + tail);
  }

  public static void main(String[] arguments) throws Exception {
    System.out.println("// The defaults of Apache Kafka's settings. `tests/oracle/run configs " + arguments[0] + "` writes this file.");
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
    System.out.println("});\nconstexpr auto kTopicDefaults = std::to_array<TopicDefault>({");
    for (ConfigDef.ConfigKey key : new TreeMap<>(LogConfig.configKeys()).values()) {
      String inherited = Objects.toString(ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.get(key.name), "");
      if (!key.internalConfig) print(key, "\"" + inherited + "\"", usual(key));
    }
    System.out.println("});");
  }
}
