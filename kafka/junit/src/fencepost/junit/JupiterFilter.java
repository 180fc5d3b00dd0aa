package fencepost.junit;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Removes the tests that {@link FencepostEngine} has taken over from Jupiter's plan. The launcher then prunes a class
 * without other tests, so none of its lifecycle runs outside a play.
 */
public final class JupiterFilter implements PostDiscoveryFilter {
  // ServiceLoader constructs the engine and the filter separately. Filters run after the discovery of all engines.
  private static final Set<String> TAKEN_OVER = ConcurrentHashMap.newKeySet();

  /** JUnit calls this constructor. */
  public JupiterFilter() {}

  static void takeOver(UniqueId test) {
    TAKEN_OVER.add(Jupiter.twinOf(test));
  }

  static void forgetAll() {
    TAKEN_OVER.clear();
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    boolean isTakenOver = TAKEN_OVER.remove(test.getUniqueId().toString());
    return isTakenOver ? FilterResult.excluded("it runs inside a play") : FilterResult.included(null);
  }
}
