package fencepost.junit;

import java.io.Serializable;
import java.util.List;

/**
 * What the build's JVM asks of one play.
 *
 * @param classId Jupiter's id of the class, or "" if the play is that of a {@link FencepostTest}
 * @param testIds Jupiter's ids of the selected tests
 * @param lastTest names the test up to which the whole class is repeated, or is ""
 * @param limit the time for one test, or "" if only the scenario's end limits it
 * @param topics the names of the declared topics
 * @param partitions of a topic that is created on first use
 * @param java the version of the build's JVM
 */
record PlayOrder(String classId, List<String> testIds, String lastTest, Drawing drawing, String longestFault,
    String limit, List<String> topics, int partitions, String java) implements Serializable {
  /** When the drawn faults begin. */
  enum Drawing { NEVER, WITH_METHOD, DEFERRED }

  boolean isOfClass() {
    return !classId.isEmpty();
  }
}
