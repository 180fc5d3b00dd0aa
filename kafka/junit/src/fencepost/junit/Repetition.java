package fencepost.junit;

import java.util.Optional;
import org.junit.platform.engine.ConfigurationParameters;

/** The property that repeats one play. Its value is a seed, or SEED:CLASS.METHOD for a class up to that method. */
record Repetition(long seed, String lastTest) {
  static final String PROPERTY = "fencepost.seed";

  static Optional<Repetition> of(ConfigurationParameters parameters) {
    String text = parameters.get(PROPERTY).orElse("").strip();
    if (text.isEmpty()) return Optional.empty();
    String[] parts = text.split(":", 2);
    try {
      return Optional.of(new Repetition(Long.parseLong(parts[0]), parts.length > 1 ? parts[1] : ""));
    } catch (NumberFormatException error) {
      throw new PlayException(PROPERTY + " must begin with a number, such as 3, not \"" + text + "\"");
    }
  }

  String option() {
    return "-D" + PROPERTY + "=" + seed + (lastTest.isEmpty() ? "" : ":" + lastTest);
  }
}
