package old;

import fencepost.junit.FencepostCluster;
import org.junit.jupiter.api.Test;

/** Must fail with the name of the old tool. */
@FencepostCluster
class ClassTest {
  @Test
  void ofClass() {}
}
