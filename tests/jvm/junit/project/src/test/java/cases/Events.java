package cases;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Notes what has run, and in which JVM. */
public final class Events {
  private Events() {}

  public static void note(String event) {
    String place = System.getProperty("spring.kafka.bootstrap-servers") == null ? "outside " : "inside ";
    Path file = Path.of(System.getProperty("user.dir"), "events.txt");
    try {
      Files.writeString(file, place + event + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
