package fencepost.scheduler;

import java.util.ArrayList;
import java.util.List;

/** The monitors that one task has entered, with the innermost last. A monitor appears once for each entry. */
public final class HeldMonitors {
  private final List<Monitor> stack = new ArrayList<>();

  HeldMonitors() {}

  /** Returns null if the task does not hold the object's monitor. */
  public Monitor find(Object object) {
    for (int i = stack.size() - 1; i >= 0; i--) {
      if (stack.get(i).object == object) return stack.get(i);
    }
    return null;
  }

  boolean hasClass() {
    for (Monitor monitor : stack) {
      if (monitor.object instanceof Class) return true;
    }
    return false;
  }

  void push(Monitor monitor) {
    stack.add(monitor);
  }

  Monitor pop() {
    return stack.remove(stack.size() - 1);
  }
}
