package fencepost.junit;

import java.io.Serializable;
import java.util.List;

/** What the player has found during one test of a class. Each line is a kind, a space and a text. */
record Findings(List<String> lines) implements Serializable {
  static Findings none() {
    return new Findings(List.of());
  }

  static Findings of(String answer) {
    return new Findings(answer.lines().toList());
  }

  /** Each text begins with the invariant's name and a colon. */
  List<String> brokenInvariants() {
    return textsOf("broken");
  }

  List<String> doubts() {
    return textsOf("undecided");
  }

  List<String> faults() {
    return textsOf("fault");
  }

  List<String> story() {
    return textsOf("record");
  }

  long lostRecords() {
    return textsOf("lost").stream().mapToLong(Long::parseLong).sum();
  }

  /** Whether a lost record was sent with acks=0, and so had no acknowledgement. */
  boolean hasSilentLoss() {
    return textsOf("lost-silently").stream().anyMatch(count -> Long.parseLong(count) > 0);
  }

  private List<String> textsOf(String kind) {
    String start = kind + " ";
    return lines.stream().filter(line -> line.startsWith(start)).map(line -> line.substring(start.length())).toList();
  }
}
