package fencepost.junit;

import java.lang.reflect.UndeclaredThrowableException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.function.Executable;

/**
 * The Kafka cluster of a {@link FencepostCluster} or a {@link FencepostTest}. Faults and states have the words of
 * {@code fencepost serve}. Any thread of the test may call the methods, and all waiting happens on the virtual clock.
 */
public final class Cluster {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
  // A play's JVM has one cluster, and JUnit constructs extensions without arguments.
  private static volatile Cluster current;

  private final String bootstrapServers;
  private final Scenario scenario;

  private Cluster(String bootstrapServers, Scenario scenario) {
    this.bootstrapServers = bootstrapServers;
    this.scenario = scenario;
  }

  /**
   * Returns the cluster for code that cannot take a parameter, such as a field's initializer.
   *
   * @throws IllegalStateException outside a play
   */
  public static Cluster current() {
    if (current != null) return current;
    throw new IllegalStateException("There is no cluster, because no @FencepostCluster or @FencepostTest is running");
  }

  /** Returns the value for the clients' setting {@code bootstrap.servers}. */
  public String bootstrapServers() {
    return bootstrapServers;
  }

  /**
   * Injects a fault now, such as "crash leader(orders-0) for 20s". The JSON of a scenario's fault works too. A stop
   * returns after the exit. With the words "before commit", "after commit", "before write" or "after write", the call
   * returns at once, and the fault strikes at the next such request of a client.
   *
   * @throws IllegalArgumentException if the fault is wrong, or changes nothing
   */
  public void fault(String fault) {
    scenario.inject(fault);
  }

  /** Ends all faults, including the drawn ones, and returns once the cluster and its clients can work again. */
  public void endFaults() {
    Player.ask("end faults");
  }

  /**
   * Returns the present value of a state, such as "b1" for "leader(orders-0)".
   *
   * @throws IllegalArgumentException if the state is wrong
   */
  public String state(String state) {
    return Player.ask("show " + state);
  }

  /** Waits for at most 60 seconds. See {@link #waitFor(String, Duration)}. */
  public String waitFor(String condition) {
    return waitFor(condition, DEFAULT_TIMEOUT);
  }

  /**
   * Returns the state's value once a condition such as "leader(orders-0) != b1" holds.
   *
   * @throws AssertionError after the timeout
   * @throws IllegalArgumentException if the condition is wrong
   */
  public String waitFor(String condition, Duration timeout) {
    return Player.ask("wait " + condition + " within " + timeout.toMillis() + "ms");
  }

  /** Lets the drawn faults of a {@link FencepostTest#deferred} test begin. Does nothing in another test. */
  public void beginFailure() {
    scenario.beginDeferredFaults();
  }

  /**
   * Runs the code as the main thread of a new process, and again after each crash. A crash ends the process's threads
   * without running a {@code finally} block, and closes its sockets. The process shares the test's objects and static
   * fields, which therefore survive a crash, as a database would.
   */
  public Service startService(Executable main) {
    return serviceOf(Integer.toString(Player.offer(() -> {
      try {
        main.execute();
      } catch (RuntimeException | Error error) {
        throw error;
      } catch (Throwable error) {
        throw new UndeclaredThrowableException(error);
      }
    })));
  }

  /**
   * Runs the class's main method in a new process, and again after each crash. Each start loads the classes again, so
   * no static field survives. The process gets the system properties with which the test has started.
   */
  public Service startService(Class<?> main, String... arguments) {
    StringBuilder words = new StringBuilder("=").append(URLEncoder.encode(main.getName(), StandardCharsets.UTF_8));
    for (String each : arguments) words.append(" =").append(URLEncoder.encode(each, StandardCharsets.UTF_8));
    return serviceOf(words.toString());
  }

  static Cluster open(String bootstrapServers, Scenario scenario) {
    current = new Cluster(bootstrapServers, scenario);
    return current;
  }

  static boolean isOpen() {
    return current != null;
  }

  Scenario scenario() {
    return scenario;
  }

  private static Service serviceOf(String words) {
    String[] answer = Player.ask("start service " + words).split(" ");
    return new Service(answer[0], answer[1]);
  }
}
