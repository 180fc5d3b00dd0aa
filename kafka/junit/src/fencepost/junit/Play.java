package fencepost.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** One call of `fencepost test --on-kafka`. It works in `folder`, and keeps the logs of a failure there. */
record Play(long seed, Path folder) {
  private static final String ARGUMENTS = "java.args";

  /** `command` has the program, "test" and the scenario's options. */
  Verdict run(List<String> command, JavaCommand java, PlayOrder order, PlaySetup setup)
      throws IOException, InterruptedException {
    clearFolder();
    Path ordered = folder.resolve("order.ser");
    Path outcomes = folder.resolve("outcomes.ser");
    Path report = folder.resolve("report.json");
    Journal journal = new Journal(ordered);
    journal.add(order);
    journal.close();
    List<String> arguments = List.of(ordered.toString(), outcomes.toString(), JavaCommand.BOOTSTRAP);
    Files.writeString(folder.resolve(ARGUMENTS), java.argumentFile(setup.properties(), arguments));
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
    builder.command().addAll(List.of("--on-kafka", "--format=json", "--seed=" + seed, "--client=java @" + ARGUMENTS));
    setup.ports().forEach(port -> builder.command().add("--outside-port=" + port));
    builder.directory(folder.toFile()).redirectOutput(report.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    StringBuffer messages = new StringBuffer();
    int exit = await(builder.start(), messages);
    Report parsed = Report.of(new String(Files.readAllBytes(report), StandardCharsets.UTF_8));
    return new Verdict(this, exit, parsed, messages.toString().strip(), Journal.read(outcomes, Outcome.class));
  }

  /** An earlier run's outcome must never count for this one. */
  private void clearFolder() throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> paths = Files.walk(folder)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
      }
    }
    Files.createDirectories(folder);
  }

  private static int await(Process process, StringBuffer messages) throws IOException, InterruptedException {
    Thread stop = new Thread(process::destroy, "fencepost-stop");
    Runtime.getRuntime().addShutdownHook(stop);
    try {
      process.getOutputStream().close();
      Thread relay = new Thread(() -> relay(process, messages), "fencepost-messages");
      relay.setDaemon(true);
      relay.start();
      int exit = process.waitFor();
      relay.join();
      return exit;
    } finally {
      process.destroy();
      Runtime.getRuntime().removeShutdownHook(stop);
    }
  }

  /** The user must see some lines at once, such as the address for a debugger. */
  private static void relay(Process process, StringBuffer messages) {
    try (var lines = new BufferedReader(new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("starting 1 play ")) continue; // it would appear for each seed
        System.err.println(line);
        messages.append(line).append('\n');
      }
    } catch (IOException error) {
      if (process.isAlive()) throw new UncheckedIOException(error);
    }
  }
}
