package gated;

import fencepost.junit.FencepostCluster;
import org.junit.Test;

/** Jupiter does not know this test. */
@FencepostCluster
public class VintageTest {
  @Test
  public void vintage() {}
}
