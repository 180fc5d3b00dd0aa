package fencepost.hooks;

import fencepost.machine.VirtualProcess;
import fencepost.scheduler.Baton;

/** The calls that fencepost.loading.Probes puts into the methods that have a place. */
public final class PlaceHooks {
  private PlaceHooks() {}

  public static void reach(int probe) {
    if (Baton.isHeld()) VirtualProcess.current().machine().places().reach(probe);
  }
}
