package fencepost.junit;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.platform.engine.ConfigurationParameters;

/** The options of `java` that give a play the class path, properties and working directory of the build's JVM. */
final class JavaCommand {
  static final String BOOTSTRAP = "{bootstrap}"; // Fencepost replaces it
  /** The JVM or Surefire defines these properties, and the play has values of its own. */
  private static final Pattern OF_JVM = Pattern.compile(String.join("|",
      "java\\.(class|runtime|specification|vendor|version|vm)(\\..*)?",
      "java\\.(home|io\\.tmpdir|library\\.path)",
      "jdk\\.(debug|module\\..*)",
      "sun\\.(arch|boot|cpu|java|jnu|management|os|stderr|stdout)\\..*",
      "sun\\.io\\.unicode\\.encoding",
      "(file|native|stderr|stdin|stdout)\\.encoding",
      "(file|line|path)\\.separator",
      "os\\.(arch|name|version)",
      "user\\.(country|language|script|timezone|variant)",
      "surefire\\.(real|test)\\.class\\.path"));
  private static final Pattern PASSED_OPTION = Pattern.compile(
      "-(ea|da|enableassertions|disableassertions)(:.*)?|--add-(opens|exports)=.*=ALL-UNNAMED");
  /** Properties travel separately, and the others tune or debug only the build's JVM. */
  private static final Pattern HARMLESS_OPTION = Pattern.compile("-(D|X(?!bootclasspath)|agentlib:jdwp|verbose)");

  private final List<String> given = ManagementFactory.getRuntimeMXBean().getInputArguments();
  private final List<String> options = new ArrayList<>();
  private final ConfigurationParameters parameters;

  /** `platform` has a class of each further jar that the play needs. */
  JavaCommand(Class<?> testClass, List<Class<?>> platform, ConfigurationParameters parameters) {
    this.parameters = parameters;
    // Surefire enables assertions in the class loader, without an option.
    if (PlayMain.class.desiredAssertionStatus()) options.add("-ea");
    for (String option : given) {
      if (PASSED_OPTION.matcher(option).matches()) {
        options.add(option);
      } else if (!HARMLESS_OPTION.matcher(option).lookingAt()) {
        noteOmission(option);
      }
    }
    // Fencepost refuses another encoding, but Gradle always passes the machine's.
    for (String option : given) {
      if (option.matches("-Dfile\\.encoding=(?!(?i)UTF-?8$).*")) noteOmission(option);
    }
    options.addAll(List.of("-cp", classPathOf(testClass, platform)));
  }

  /**
   * Returns the text of an argument file, because a class path can exceed the limit of a command line. The properties
   * are read now, because a {@link BeforePlay} may have set some.
   */
  String argumentFile(Map<String, String> added, List<String> arguments) {
    Map<String, String> properties = properties();
    properties.putAll(added);
    List<String> words = new ArrayList<>(options);
    properties.forEach((key, value) -> words.add("-D" + key + "=" + value));
    words.add(PlayMain.class.getName());
    words.addAll(arguments);
    return words.stream().map(JavaCommand::quoted).collect(Collectors.joining("\n", "", "\n"));
  }

  private Map<String, String> properties() {
    Map<String, String> properties = new TreeMap<>();
    // JUnit also reads its configuration from system properties, and the build's explicit values win.
    for (String key : parameters.keySet()) parameters.get(key).ifPresent(value -> properties.put(key, value));
    System.getProperties().stringPropertyNames().forEach(key -> properties.putIfAbsent(key, System.getProperty(key)));
    properties.keySet().removeIf(key -> key.isEmpty() || key.contains("=")
        || OF_JVM.matcher(key).matches() && given.stream().noneMatch(each -> each.startsWith("-D" + key + "=")));
    properties.remove("java.class.path");
    properties.remove("file.encoding");
    properties.remove(Repetition.PROPERTY); // the repeated play must not differ from the first one
    properties.put("user.dir", Path.of("").toAbsolutePath().toString());
    properties.put("spring.kafka.bootstrap-servers", BOOTSTRAP);
    properties.put("spring.embedded.kafka.brokers", BOOTSTRAP);
    return properties;
  }

  /** Surefire hides its manifest-only jar, and puts the test's real class path into java.class.path. */
  private static String classPathOf(Class<?> testClass, List<Class<?>> platform) {
    List<Path> entries = new ArrayList<>();
    for (ClassLoader loader = testClass.getClassLoader(); loader != null; loader = loader.getParent()) {
      List<Path> own = new ArrayList<>();
      if (loader == ClassLoader.getSystemClassLoader()) {
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) own.add(Path.of(entry));
      } else if (loader instanceof URLClassLoader urls) {
        for (URL url : urls.getURLs()) own.add(pathOf(url));
      }
      entries.addAll(0, own);
    }
    for (Class<?> type : platform) {
      CodeSource source = type.getProtectionDomain().getCodeSource();
      if (source != null && source.getLocation() != null) entries.add(pathOf(source.getLocation()));
    }
    Set<String> distinct = new LinkedHashSet<>();
    for (Path entry : entries) {
      if (Files.exists(entry)) distinct.add(entry.toAbsolutePath().normalize().toString());
    }
    return String.join(File.pathSeparator, distinct);
  }

  private static Path pathOf(URL url) {
    if (!url.getProtocol().equals("file")) throw new PlayException("A play's class path cannot have " + url);
    try {
      return Path.of(url.toURI());
    } catch (URISyntaxException error) {
      return Path.of(url.getPath()); // File.toURL() does not escape spaces
    }
  }

  private static void noteOmission(String option) {
    System.err.println("note: a play runs without " + option);
  }

  private static String quoted(String word) {
    String escaped = word.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r");
    return '"' + escaped + '"';
  }
}
