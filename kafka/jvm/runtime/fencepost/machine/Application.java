package fencepost.machine;

import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;

/** What a process has for itself if it shares no classes with another process. */
public final class Application {
  private final Map<String, String> environment;
  private final Consumer<String> onDeath;
  private Properties properties;
  private Thread.UncaughtExceptionHandler defaultHandler;

  /** `onDeath` gets a sentence about each thread that an exception ends. */
  public Application(Properties properties, Map<String, String> environment, Consumer<String> onDeath) {
    this.properties = properties;
    this.environment = Map.copyOf(environment);
    this.onDeath = onDeath;
  }

  public Map<String, String> environment() {
    return environment;
  }

  public Properties properties() {
    return properties;
  }

  public void setProperties(Properties replacement) {
    properties = replacement;
  }

  public Thread.UncaughtExceptionHandler defaultHandler() {
    return defaultHandler;
  }

  public void setDefaultHandler(Thread.UncaughtExceptionHandler handler) {
    defaultHandler = handler;
  }

  public void noteDeath(Thread thread, Throwable error) {
    Throwable root = error;
    for (int depth = 0; root.getCause() != null && depth < 100; depth++) root = root.getCause();
    String cause = error.toString().contains(root.toString()) ? "" : ", caused by " + root;
    onDeath.accept("the thread \"" + thread.getName() + "\" dies of " + error + cause);
  }
}
