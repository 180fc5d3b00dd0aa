package fencepost.junit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.platform.engine.UniqueId;

/** Shares the findings of a {@link FencepostCluster}'s play among its tests. All ids are Jupiter's. */
final class ClassVerdict {
  private final Verdict verdict;
  private final Report report;
  private final Map<String, Outcome> outcomes = new LinkedHashMap<>(); // the last one of each id
  private final List<String> claimed = new ArrayList<>(); // what has failed a test, and so cannot fail the class

  ClassVerdict(Verdict verdict) {
    this.verdict = verdict;
    report = verdict.report();
    verdict.outcomes().forEach(each -> outcomes.put(each.subject().id(), each));
    for (Outcome each : outcomes.values()) {
      each.findings().brokenInvariants().forEach(text -> claimed.add(text.substring(0, text.indexOf(':'))));
      if (hasForbiddenLoss(each)) claimed.add(Report.LOSS);
    }
  }

  /** Also has the invocations of templates and the dynamic tests, in their order. */
  List<Outcome.Subject> subjects() {
    return outcomes.values().stream().map(Outcome::subject).toList();
  }

  /** Judges a test, a template or a factory, whether it has run or not. */
  Result resultOf(String id) {
    Outcome outcome = outcomes.get(id);
    if (outcome == null) return ofAbsent(UniqueId.parse(id));
    Findings found = outcome.findings();
    String details = verdict.details(found.faults(), found.story(), outcome.subject().repeatName());
    List<String> harms = new ArrayList<>(found.brokenInvariants());
    if (hasForbiddenLoss(outcome)) {
      long lost = found.lostRecords();
      harms.add(lost + (found.hasSilentLoss() ? "" : " acknowledged") + (lost == 1 ? " record was" : " records were")
          + " lost; to allow that, write expect = \"records_lost >= 0\" in the annotation");
    }
    List<String> doubts = report.lackOfClients().map(List::of).orElse(found.doubts());
    return switch (outcome.status()) {
      case SKIPPED -> new Result(Result.Kind.SKIPPED, outcome.thrown());
      case UNFINISHED -> endOfPlay(outcome.subject().repeatName());
      case FAILED -> verdict.failureOf(outcome, harms.isEmpty() ? doubts : harms, details);
      case ABORTED -> harms.isEmpty() ? verdict.abortionOf(outcome) : failed(harms, details);
      case PASSED -> harms.isEmpty() ? ofPass(outcome, doubts, details) : failed(harms, details);
    };
  }

  /** Judges what no single test is to blame for, such as @AfterAll, or an invariant that broke after the last test. */
  Result ofClass(List<String> testIds) {
    String details = verdict.details(report.faults(), report.story(), "");
    for (Outcome each : outcomes.values()) {
      String id = each.subject().id();
      boolean isAroundTests = testIds.stream().anyMatch(test -> test.startsWith(id + "/"));
      if (each.status() == Outcome.Status.FAILED && isAroundTests && hasRunTest(id)) {
        return verdict.failureOf(each, List.of(), details);
      }
    }
    // The tests themselves show an early end, and the lack of clients. Without a pass, a doubt is about nothing.
    boolean isShown = hasTest(Outcome.Status.UNFINISHED) || report.lackOfClients().isPresent()
        || testIds.stream().anyMatch(id -> !outcomes.containsKey(id) && resultOf(id).kind() == Result.Kind.FAILED);
    if (isShown || !hasTest(Outcome.Status.PASSED) && report.hasOnlyDoubts(claimed)) return Result.passed();
    boolean hasEnded = outcomes.values().stream().noneMatch(each -> each.status() == Outcome.Status.UNFINISHED);
    return verdict.objection(claimed, details)
        .orElseGet(() -> hasEnded ? Result.passed() : Verdict.unexplainedEnd(details));
  }

  private static Result ofPass(Outcome outcome, List<String> doubts, String details) {
    if (doubts.isEmpty() || !outcome.subject().isTest()) return Result.passed();
    return Verdict.undecided(String.join("\n  ", doubts) + details);
  }

  /** A test that has not begun shares the fate of the container that has prevented it, or else that of the play. */
  private Result ofAbsent(UniqueId test) {
    for (UniqueId id = test; id.getSegments().size() > 1; id = id.removeLastSegment()) {
      Outcome around = outcomes.get(id.toString());
      if (around != null && around.status() != Outcome.Status.UNFINISHED && around.status() != Outcome.Status.PASSED) {
        return resultOf(id.toString());
      }
    }
    Optional<Outcome> last = outcomes.values().stream()
        .filter(each -> each.status() == Outcome.Status.UNFINISHED && each.subject().isTest())
        .findFirst();
    if (last.isEmpty()) return endOfPlay("");
    Outcome.Subject culprit = last.get().subject();
    return Verdict.error("The test did not run, because the play ended during " + culprit.reportingName() + ": "
        + endOfPlay(culprit.repeatName()).thrown().getMessage());
  }

  private Result endOfPlay(String lastTest) {
    List<String> faults = new ArrayList<>(report.faults());
    outcomes.values().forEach(each -> faults.removeAll(each.findings().faults()));
    String details = verdict.details(faults, List.of(), lastTest);
    return verdict.objection(claimed, details).orElseGet(() -> Verdict.unexplainedEnd(details));
  }

  private boolean hasTest(Outcome.Status status) {
    return outcomes.values().stream().anyMatch(each -> each.subject().isTest() && each.status() == status);
  }

  private boolean hasRunTest(String container) {
    return outcomes.values().stream().anyMatch(it -> it.subject().isTest() && it.subject().id().startsWith(container));
  }

  private boolean hasForbiddenLoss(Outcome outcome) {
    return outcome.findings().lostRecords() > 0 && !report.allowsLosses();
  }

  private static Result failed(List<String> harms, String details) {
    return Verdict.failed(String.join("\n  ", harms) + details);
  }
}
