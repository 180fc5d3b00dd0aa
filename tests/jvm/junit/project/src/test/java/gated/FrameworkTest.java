package gated;

import fencepost.junit.FencepostCluster;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

/** Is refused by name. */
@QuarkusTest
@FencepostCluster
class FrameworkTest {
  @Test
  void inQuarkus() {}
}
