package fencepost.junit;

import java.io.Serializable;

/** What Jupiter made of one test or container inside a play. `thrown` is null if it has passed or is unfinished. */
record Outcome(Subject subject, Status status, ExceptionCopy thrown, boolean hasMethodBegun, Findings findings)
    implements Serializable {
  enum Status { UNFINISHED, PASSED, SKIPPED, ABORTED, FAILED }

  /** `id` is Jupiter's. `repeatName` names the method for the property that repeats its class, or is "". */
  record Subject(String id, String name, String reportingName, boolean isTest, String repeatName)
      implements Serializable {
    static Subject withId(String id) {
      return new Subject(id, "", "", false, "");
    }
  }

  static Outcome unfinished(Subject subject) {
    return of(subject, Status.UNFINISHED, null);
  }

  static Outcome of(Subject subject, Status status, Throwable thrown) {
    return new Outcome(subject, status, thrown == null ? null : ExceptionCopy.of(thrown), false, Findings.none());
  }

  Outcome with(boolean hasBegun, Findings found) {
    return new Outcome(subject, status, thrown, hasBegun, found);
  }
}
