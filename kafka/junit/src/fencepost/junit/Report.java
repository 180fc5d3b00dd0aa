package fencepost.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The one scenario in the output of `fencepost test --format json`. It is empty if the program has printed none. */
record Report(Map<?, ?> scenario) {
  static final String LOSS = "records_lost";

  static Report of(String text) {
    if (text.isBlank()) return new Report(Map.of());
    List<Map<?, ?>> scenarios = Json.parse(text) instanceof Map<?, ?> all ? rowsOf(all, "scenarios") : List.of();
    return new Report(scenarios.size() == 1 ? scenarios.get(0) : Map.of());
  }

  boolean hasPassed() {
    return "passed".equals(scenario.get("verdict"));
  }

  /** Whether an expectation has allowed the records that were lost. */
  boolean allowsLosses() {
    return Boolean.TRUE.equals(scenario.get("losses_are_expected"))
        && unmetChecks(List.of()).noneMatch(row -> subjectOf(row).equals(LOSS));
  }

  /** Returns the sentence that no client has ever connected. */
  Optional<String> lackOfClients() {
    return unmetChecks(List.of()).filter(row -> subjectOf(row).endsWith("(no-client)")).map(Report::textOf).findFirst();
  }

  /** Whether none of the findings is broken. */
  boolean hasOnlyDoubts(List<String> claimed) {
    List<Map<?, ?>> rows = unmetChecks(claimed).toList();
    return !rows.isEmpty() && rows.stream().allMatch(row -> row.containsKey("effect") || is(row, "decided", false));
  }

  /**
   * Returns a sentence for each check or problem that prevents a pass. It leaves out the exit code by which PlayMain
   * shows a failed test, and the `claimed` subjects, which are names of invariants or {@link #LOSS}.
   */
  List<String> findings(List<String> claimed) {
    List<String> findings = new ArrayList<>(unmetChecks(claimed).map(Report::textOf).toList());
    for (Map<?, ?> problem : rowsOf(scenario, "problems")) {
      if (!"error".equals(problem.get("severity"))) continue;
      boolean hasHint = problem.get("hint") instanceof String hint && !hint.isEmpty();
      String line = String.valueOf(problem.get("line"));
      String place = scenario.get("file") + (line.equals("0") ? "" : ":" + line + ":" + problem.get("column"));
      findings.add(place + ": " + problem.get("message") + (hasHint ? "; " + problem.get("hint") : ""));
    }
    return findings;
  }

  /** Returns the planned faults, and then those that the test has injected or that were drawn. */
  List<String> faults() {
    Stream<String> planned = rowsOf(scenario, "faults").stream().map(row -> String.valueOf(row.get("text")));
    return Stream.concat(planned, textsOf(kafka(), "requested_faults").stream()).toList();
  }

  /** Returns what has happened to the test's records. */
  List<String> story() {
    return notesAfter("records \\(seed \\d+\\): ");
  }

  /** Returns what the user must know even after a pass. */
  List<String> notes() {
    return notesAfter("(note|warning): ");
  }

  Optional<String> release() {
    return Optional.ofNullable(kafka().get("version")).map(String::valueOf);
  }

  List<String> folders() {
    return textsOf(kafka(), "folders");
  }

  private Map<?, ?> kafka() {
    return scenario.get("kafka") instanceof Map<?, ?> kafka ? kafka : Map.of();
  }

  private List<String> notesAfter(String label) {
    return textsOf(kafka(), "notes").stream()
        .filter(note -> note.matches("(?s)" + label + ".*"))
        .map(note -> note.replaceFirst(label, ""))
        .toList();
  }

  private Stream<Map<?, ?>> unmetChecks(List<String> claimed) {
    return Stream.of("invariants", "expectations", "faults")
        .flatMap(key -> rowsOf(scenario, key).stream())
        .filter(row -> !is(row, "held", true) && !is(row, "met", true) && !is(row, "effect", true))
        .filter(row -> !claimed.contains(subjectOf(row)))
        .filter(row -> !String.valueOf(row.get("found")).contains("the application exits with code 1"));
  }

  private static String subjectOf(Map<?, ?> row) {
    return nameOf(row).equals("no acknowledged record is lost") || nameOf(row).contains(LOSS) ? LOSS : nameOf(row);
  }

  private static String nameOf(Map<?, ?> row) {
    return String.valueOf(row.get(row.containsKey("name") ? "name" : "text"));
  }

  /** A name such as "the play reaches its end" would contradict the finding. */
  private static String textOf(Map<?, ?> row) {
    return (nameOf(row).matches("(the play|no acknowledged) .*") ? "" : nameOf(row) + ": ") + row.get("found");
  }

  private static boolean is(Map<?, ?> row, String key, boolean value) {
    return Boolean.valueOf(value).equals(row.get(key));
  }

  private static List<Map<?, ?>> rowsOf(Map<?, ?> object, String key) {
    return itemsOf(object, key).stream().<Map<?, ?>>map(Map.class::cast).toList();
  }

  private static List<String> textsOf(Map<?, ?> object, String key) {
    return itemsOf(object, key).stream().map(String::valueOf).toList();
  }

  private static List<?> itemsOf(Map<?, ?> object, String key) {
    return object.get(key) instanceof List<?> items ? items : List.of();
  }
}
