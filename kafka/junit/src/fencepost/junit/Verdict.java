package fencepost.junit;

import java.util.List;
import java.util.Optional;
import org.opentest4j.AssertionFailedError;

/** Combines Jupiter's outcomes with Fencepost's report. `messages` is the program's standard error. */
record Verdict(Play play, int exit, Report report, String messages, List<Outcome> outcomes) {
  private static final int VIOLATED = 10;
  private static final int NOT_MET = 11;
  private static final int UNDECIDED = 12;

  /** Judges the play of a {@link FencepostTest}. It passes only if both Jupiter and Fencepost say so. */
  Result ofMethod() {
    Outcome outcome = outcomes.isEmpty() ? Outcome.unfinished(null) : outcomes.get(outcomes.size() - 1);
    String details = details(report.faults(), report.story(), "");
    if (outcome.status() == Outcome.Status.FAILED) return failureOf(outcome, report.findings(List.of()), details);
    // An aborted test claims nothing, so it need not have met its faults.
    boolean isAborted = outcome.status() == Outcome.Status.ABORTED;
    Optional<Result> objection = isAborted && exit == UNDECIDED ? Optional.empty() : objection(List.of(), details);
    if (objection.isPresent()) return objection.get();
    if (outcome.status() == Outcome.Status.UNFINISHED) return unexplainedEnd(details);
    return isAborted ? abortionOf(outcome) : Result.passed();
  }

  /** Is empty if the report has nothing against the play, besides these invariants and the test's own exit code. */
  Optional<Result> objection(List<String> claimed, String details) {
    if (exit == 0 && report.hasPassed()) return Optional.empty();
    List<String> findings = report.findings(claimed);
    String reasons = findings.isEmpty() ? messages : String.join("\n  ", findings);
    if (exit != VIOLATED && exit != NOT_MET && exit != UNDECIDED) {
      return Optional.of(error("fencepost has exited with code " + exit + " and no verdict: " + reasons));
    }
    if (findings.isEmpty() && (!claimed.isEmpty() || outcomes.stream().anyMatch(Verdict::explainsExitCode))) {
      return Optional.empty();
    }
    if (exit == UNDECIDED || report.hasOnlyDoubts(claimed)) return Optional.of(undecided(reasons + details));
    return Optional.of(failed(reasons + details));
  }

  Result failureOf(Outcome outcome, List<String> others, String details) {
    return Result.failed(outcome.thrown().asFailure(lines("also", others) + details));
  }

  Result abortionOf(Outcome outcome) {
    Result.Kind kind = outcome.hasMethodBegun() ? Result.Kind.ABORTED : Result.Kind.PREVENTED;
    return new Result(kind, outcome.thrown().asAbortion(play.seed()));
  }

  /** `lastTest` is as in a {@link Repetition}. */
  String details(List<String> faults, List<String> story, String lastTest) {
    List<String> logs = report.folders().stream().map(each -> play.folder().resolve(each) + "/logs").toList();
    String option = new Repetition(play.seed(), lastTest).option();
    return lines("faults", faults.isEmpty() ? List.of("none") : faults)
        + lines("records", story)
        + lines("note", report.notes().stream().filter(note -> concerns(note, faults)).toList())
        + lines("kafka", report.release().stream().toList())
        + lines("seed", List.of(play.seed() + " (repeat it with " + option + ")"))
        + lines("logs", logs);
  }

  static Result failed(String reasons) {
    return Result.failed(withoutTrace(new AssertionFailedError("The play has failed: " + reasons)));
  }

  static Result undecided(String reasons) {
    return error("The play is undecided: " + reasons);
  }

  static Result unexplainedEnd(String details) {
    return error("The test's process has ended before the test, for example through System.exit" + details);
  }

  static Result error(String message) {
    return Result.failed(withoutTrace(new PlayException(message)));
  }

  /** A note about a fault begins with that fault in quotes. */
  private static boolean concerns(String note, List<String> faults) {
    return !note.startsWith("\"") || faults.stream().anyMatch(fault -> fault.startsWith(note.split("\"")[1]));
  }

  private static boolean explainsExitCode(Outcome outcome) {
    return outcome.status() == Outcome.Status.FAILED || !outcome.findings().doubts().isEmpty();
  }

  private static String lines(String label, List<String> values) {
    if (values.isEmpty()) return "";
    return String.format("\n  %-9s", label + ":") + String.join("\n" + " ".repeat(11), values);
  }

  /** The frames of this engine say nothing about the test. */
  private static Throwable withoutTrace(Throwable error) {
    error.setStackTrace(new StackTraceElement[0]);
    return error;
  }
}
