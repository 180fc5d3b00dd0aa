package fencepost.junit;

import org.junit.platform.launcher.LauncherDiscoveryListener;
import org.junit.platform.launcher.LauncherDiscoveryRequest;

/** Keeps one discovery from removing Jupiter's tests from a later one, in which the engine may take no part. */
public final class DiscoveryEnd implements LauncherDiscoveryListener {
  /** JUnit calls this constructor. */
  public DiscoveryEnd() {}

  @Override
  public void launcherDiscoveryFinished(LauncherDiscoveryRequest request) {
    JupiterFilter.forgetAll();
  }
}
