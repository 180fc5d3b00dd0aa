package contracts;

import cases.Events;
import fencepost.junit.FencepostTest;

/** A subclass in another package cannot override this test. */
public abstract class Contract {
  protected Contract() {}

  @FencepostTest
  void twin() {
    Events.note("twin of the contract");
  }
}
