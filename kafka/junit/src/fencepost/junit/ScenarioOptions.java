package fencepost.junit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/** Translates an annotation into arguments of `fencepost test`, which checks their values. */
final class ScenarioOptions {
  private static final String DEFAULT_LIMIT = "10m";
  private static final String LATEST_END = "86400s"; // that a scenario can have
  private static final long PARTITIONS_OF_SPRING = 2; // the default of @EmbeddedKafka

  private final Options test;
  private final List<String> words = new ArrayList<>();

  private ScenarioOptions(Options test) {
    this.test = test;
  }

  /** `loader` has the test's kafka-clients. */
  static List<String> of(Options test, ClassLoader loader) throws IOException {
    ScenarioOptions options = new ScenarioOptions(test);
    options.addFiles();
    options.addCluster(releaseOfClients(loader));
    options.addRun();
    return options.words;
  }

  /** Returns the time for one test, or "" if the scenario's end is its limit. */
  static String limitOf(Options test) {
    if (test.isOfClass()) return test.text("until").isEmpty() ? DEFAULT_LIMIT : test.text("until");
    boolean hasEnd = !test.text("until").isEmpty() || !test.text("scenario").isEmpty() || test.number("consumers") > 0;
    return hasEnd ? "" : DEFAULT_LIMIT;
  }

  /** Each is a name, which numbers of partitions and replicas may follow. */
  static String[] topicsOf(Options test) {
    return Stream.of(test.texts("topic"), test.texts("topics")).flatMap(Arrays::stream).toArray(String[]::new);
  }

  /** Returns 0 if the program's defaults apply. */
  static long partitionsOf(Options test) {
    boolean isAsInSpring = test.number("partitions") == 0 && test.texts("topics").length > 0;
    return isAsInSpring ? PARTITIONS_OF_SPRING : test.number("partitions");
  }

  /** Reads the file that the client's own AppInfoParser reads, so no code of the test runs. */
  private static String releaseOfClients(ClassLoader loader) throws IOException {
    Properties release = new Properties();
    try (InputStream file = loader.getResourceAsStream("kafka/kafka-version.properties")) {
      if (file != null) release.load(file);
    }
    return release.getProperty("version", "").strip();
  }

  private void addFiles() {
    String scenario = test.text("scenario");
    if (!scenario.isEmpty()) {
      if (Files.isDirectory(Path.of(scenario))) {
        throw new PlayException(test.name() + " takes one scenario, but \"" + scenario + "\" is a folder");
      }
      boolean exists = Files.exists(Path.of(scenario)) || Files.exists(Path.of(scenario + ".json"));
      words.add(exists || !scenario.matches("\\w[\\w-]*") ? absolute(scenario)[0] : scenario);
    }
    add("from", absolute(test.texts("from")));
    add("topics", absolute(test.text("topics")));
    add("ignore", test.texts("ignore"));
    add("invariants", absolute(test.text("invariants")));
    add("kafka-home", absolute(test.text("kafkaHome")));
    add("classpath", String.join(File.pathSeparator, absolute(test.texts("classpath"))));
  }

  private void addCluster(String clients) {
    words.add(clients.isEmpty() ? "--test-cluster" : "--test-cluster=" + clients);
    if (test.flag("combined")) words.add("--combined");
    List.of("controllers", "brokers", "replicas", "racks").forEach(name -> add(name, test.number(name)));
    add("topic", topicsOf(test));
    add("broker-racks", test.text("brokerRacks"));
    add("latency", test.text("latency"));
    add("mode", test.text("mode"));
    add("kafka-version", test.text("kafkaVersion"));
    add("partitions", partitionsOf(test));
    if (test.isOfClass()) addSettingsOfTestBrokers();
    add("set", test.texts("settings"));
  }

  /** The tests of a converted class rely on what @EmbeddedKafka and Kafka's containers set. A later --set wins. */
  private void addSettingsOfTestBrokers() {
    if (partitionsOf(test) > 0) add("set", "num.partitions=" + partitionsOf(test));
    if (test.text("scenario").isEmpty() && test.texts("from").length == 0) {
      add("set", "group.initial.rebalance.delay.ms=0");
    }
  }

  private void addRun() {
    boolean runsToEnd = test.text("until").isEmpty() && test.text("scenario").isEmpty(); // for the sake of `consumers`
    add("until", !limitOf(test).isEmpty() ? LATEST_END : runsToEnd ? DEFAULT_LIMIT : test.text("until"));
    add("fault", test.texts("faults"));
    add("consumers", test.number("consumers"));
    add("client-version", test.text("clientVersion"));
    add("shift-writes", test.text("shiftWrites"));
    for (String name : List.of("moment", "rate", "library", "acks")) add(name, test.text(name));
    for (String name : List.of("expect", "never", "log")) add(name, test.texts(name));
  }

  private void add(String option, long value) {
    if (value != 0) add(option, Long.toString(value));
  }

  private void add(String option, String... values) {
    for (String value : values) {
      if (!value.isEmpty()) words.add("--" + option + "=" + value);
    }
  }

  private static String[] absolute(String... paths) {
    return Arrays.stream(paths)
        .filter(path -> !path.isEmpty())
        .map(path -> Path.of(path).toAbsolutePath().toString())
        .toArray(String[]::new);
  }
}
