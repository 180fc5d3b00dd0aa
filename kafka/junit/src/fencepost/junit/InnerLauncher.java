package fencepost.junit;

import java.util.List;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Sets Jupiter up inside a play. */
final class InnerLauncher {
  private static final String AUTODETECTION = "junit.jupiter.extensions.autodetection.";

  private InnerLauncher() {}

  /** The build tool's JVM writes the reports, so the listeners of the class path stay out. */
  static Launcher create() {
    return LauncherFactory.create(LauncherConfig.builder()
        .enableTestEngineAutoRegistration(false)
        .enablePostDiscoveryFilterAutoRegistration(false)
        .enableTestExecutionListenerAutoRegistration(false)
        .addTestEngines(Jupiter.engine())
        .build());
  }

  static LauncherDiscoveryRequest requestFor(List<String> ids, PostDiscoveryFilter... filters) {
    LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
        .selectors(ids.stream().map(DiscoverySelectors::selectUniqueId).toList())
        .filters(filters)
        .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
        .configurationParameter("junit.platform.output.capture.stdout", "false")
        .configurationParameter("junit.platform.output.capture.stderr", "false");
    // A method's extension comes too late for the parameters of a constructor or of @BeforeAll.
    ConfigurationParameters own = request.build().getConfigurationParameters();
    String extension = ClusterResolver.class.getName();
    if (own.getBoolean(AUTODETECTION + "enabled").orElse(false)) {
      own.get(AUTODETECTION + "include")
          .ifPresent(names -> request.configurationParameter(AUTODETECTION + "include", names + "," + extension));
    } else if (Jupiter.filtersDetectedExtensions()) {
      request.configurationParameter(AUTODETECTION + "enabled", "true");
      request.configurationParameter(AUTODETECTION + "include", extension);
    }
    return request.build();
  }
}
