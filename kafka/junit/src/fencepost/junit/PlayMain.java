package fencepost.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The program of a play. It lets Jupiter run the ordered tests, and writes each {@link Outcome} to a journal. */
final class PlayMain {
  private static final long SHUTDOWN_MILLIS = 30_000; // Surefire waits as long for the exit of its JVM

  private PlayMain() {}

  /** Takes the file of the {@link PlayOrder}, the file for the outcomes, and the bootstrap servers. */
  public static void main(String[] arguments) throws IOException {
    PlayOrder order = Journal.read(Path.of(arguments[0]), PlayOrder.class).get(0);
    Path file = Path.of(arguments[1]);
    boolean isRestart = Files.exists(file);
    Journal journal = new Journal(file);
    Scenario scenario = Cluster.open(arguments[2], new Scenario(order)).scenario();
    boolean hasFailed = true;
    try {
      scenario.begin();
      if (isRestart) {
        throw new PlayException("A fault has ended the test's own process; use Cluster.startService, and crash that");
      }
      requireJava(order.java());
      hasFailed = order.isOfClass() ? new ClassRun(scenario, journal).run() : new MethodRun(scenario, journal).run();
    } catch (RuntimeException | LinkageError error) {
      error.printStackTrace();
      String id = order.isOfClass() ? order.classId() : order.testIds().get(0);
      journal.add(Outcome.of(Outcome.Subject.withId(id), Outcome.Status.FAILED, error));
    }
    scenario.end();
    // Fencepost keeps the logs of a program that fails.
    exit(hasFailed ? 1 : 0);
  }

  /** Fencepost passes over a JAVA_HOME that it does not support. */
  private static void requireJava(String version) {
    if (version.equals(Runtime.version().toString())) return;
    throw new PlayException("The build runs on Java " + version + ", but Fencepost has chosen Java " + Runtime.version()
        + "; run the build on a JDK that Fencepost supports");
  }

  /** Neither a thread that the test has left behind nor a stuck shutdown hook may keep the play open. */
  private static void exit(int code) {
    Thread deadline = new Thread(() -> {
      try {
        Thread.sleep(SHUTDOWN_MILLIS);
        System.err.println("The shutdown hooks have not ended in time.");
      } catch (InterruptedException error) {
        Thread.currentThread().interrupt();
      }
      Runtime.getRuntime().halt(code);
    }, "shutdown-deadline");
    deadline.start();
    System.exit(code);
  }
}
