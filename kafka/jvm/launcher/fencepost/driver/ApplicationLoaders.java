package fencepost.driver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;

/** Removes what the JDK still keeps of an application's earlier process, so that the next one can register it again. */
final class ApplicationLoaders {
  private final Map<String, ClassLoader> latest = new HashMap<>(); // by the name of the process

  void replace(String name, ClassLoader loader) {
    ClassLoader earlier = latest.put(name, loader);
    if (earlier == null) return;
    for (MBeanServer server : MBeanServerFactory.findMBeanServer(null)) {
      List<ObjectName> beans = new ArrayList<>(server.queryNames(null, null));
      beans.sort(null);
      for (ObjectName bean : beans) {
        try {
          if (server.getClassLoaderFor(bean) == earlier) server.unregisterMBean(bean);
        } catch (JMException | JMRuntimeException refusal) {
          // The bean has removed another one, or wants to stay.
        }
      }
    }
  }
}
