package fencepost.junit;

import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.IterationSelector;
import org.junit.platform.engine.discovery.MethodSelector;
import org.junit.platform.engine.discovery.UniqueIdSelector;
import org.junit.platform.engine.support.descriptor.MethodSource;

/** The build's selectors. A discovered tree ends at the methods, but a selector can name one invocation. */
record Selection(List<DiscoverySelector> selectors) {
  /** Returns Jupiter's ids of the selected parts of the method, or else that of the whole method. */
  List<String> idsWithin(TestDescriptor method) {
    List<String> whole = List.of(PlayedTests.idOf(method));
    List<UniqueId> parts = new ArrayList<>();
    for (DiscoverySelector each : selectors) {
      if (each instanceof UniqueIdSelector selector) {
        if (method.getUniqueId().hasPrefix(selector.getUniqueId())) return whole;
        if (selector.getUniqueId().hasPrefix(method.getUniqueId())) parts.add(selector.getUniqueId());
      } else if (each instanceof IterationSelector some && some.getParentSelector() instanceof MethodSelector of) {
        if (!names(of, method)) continue;
        if (!method.getUniqueId().getLastSegment().getType().equals("test-template")) return whole;
        some.getIterationIndices()
            .forEach(index -> parts.add(method.getUniqueId().append("test-template-invocation", "#" + (index + 1))));
      } else {
        return whole;
      }
    }
    return parts.isEmpty() ? whole : parts.stream().map(id -> Jupiter.idOf(id).toString()).toList();
  }

  private static boolean names(MethodSelector selector, TestDescriptor method) {
    MethodSource source = (MethodSource) method.getSource().orElseThrow();
    return selector.getJavaClass() == source.getJavaClass() && selector.getJavaMethod().equals(source.getJavaMethod());
  }
}
