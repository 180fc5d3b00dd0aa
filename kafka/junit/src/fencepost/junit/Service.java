package fencepost.junit;

/**
 * A process of the test's own, which {@link Cluster#startService} has started. Faults can crash, stop, pause or cut it
 * off, and it starts again after a crash or a stop. A service that a test has started is closed after its method.
 */
public final class Service implements AutoCloseable {
  private final String name;
  private final String id;

  Service(String name, String id) {
    this.name = name;
    this.id = id;
  }

  /** Returns the name for faults, such as "service-1". "service" names all services. */
  public String name() {
    return name;
  }

  /** Sends SIGTERM, and SIGKILL after 30 seconds, and returns after the exit. A second call does nothing. */
  @Override
  public void close() {
    Player.askDespiteInterrupt("close service " + id);
  }
}
