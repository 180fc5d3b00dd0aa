package gated;

import cases.Events;
import contracts.Contract;
import fencepost.junit.FencepostTest;

/** JUnit 6 runs both methods of this name. */
class TwinTest extends Contract {
  @FencepostTest
  void twin() {
    Events.note("twin of the subclass");
  }
}
