package fencepost.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Stands in for the virtual runtime under the fake program. It notes each request among the test's events. */
public final class Requests {
  private Requests() {}

  public static String ask(String line) throws IOException {
    Path events = Path.of(System.getProperty("user.dir"), "events.txt");
    Files.writeString(events, "asks " + line.strip() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    if (line.startsWith("end test")) return "done lost 0";
    if (line.startsWith("explode")) return "refused unknown fault";
    return line.startsWith("wait") ? "timeout the leader is still b1" : "done b1";
  }
}
