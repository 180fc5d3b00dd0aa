package fencepost.junit;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.ConfigurationParameters;

/** Runs the {@link BeforePlay} classes of one annotation, and gathers the outside ports. */
final class Preparations {
  private static final String OUTSIDE = "fencepost.outside";

  private final Options options;
  private final ConfigurationParameters parameters;
  private final List<BeforePlay> instances = new ArrayList<>();

  Preparations(Options options, ConfigurationParameters parameters) {
    this.options = options;
    this.parameters = parameters;
  }

  PlaySetup prepare(long seed) throws Exception {
    Class<?>[] types = options.surroundings("beforePlay", Class[].class);
    while (instances.size() < types.length) instances.add(instanceOf(types[instances.size()]));
    PlaySetup setup = new PlaySetup(seed);
    for (BeforePlay each : instances) each.prepare(setup);
    for (int port : options.surroundings("outsidePorts", int[].class)) setup.outsidePort(port);
    String listed = parameters.get(OUTSIDE).orElse("");
    for (String port : listed.strip().split("[,\\s]+")) {
      if (port.matches("\\d{1,5}")) {
        setup.outsidePort(Integer.parseInt(port));
      } else if (!port.isEmpty()) {
        throw new PlayException(OUTSIDE + " must list ports of localhost, such as 5432,3306, not \"" + listed + "\"");
      }
    }
    return setup;
  }

  /** Closes all instances, the last one first, and returns their exceptions. */
  List<Exception> close() {
    List<Exception> errors = new ArrayList<>();
    while (!instances.isEmpty()) {
      try {
        if (instances.remove(instances.size() - 1) instanceof AutoCloseable each) each.close();
      } catch (Exception error) {
        errors.add(error);
      }
    }
    return errors;
  }

  private static BeforePlay instanceOf(Class<?> type) throws Exception {
    try {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return (BeforePlay) constructor.newInstance();
    } catch (NoSuchMethodException error) {
      throw new PlayException(type.getName() + " needs a constructor without parameters; make a nested class static");
    } catch (InvocationTargetException error) {
      throw error.getCause() instanceof Exception cause ? cause : error;
    }
  }
}
