package fencepost.machine;

import fencepost.scheduler.Baton;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Learns in which methods some processes log or change their disks. A search looks for its places among those.
 *
 * <p>A sighting takes no time and draws no number, so the census does not change the play.
 */
public final class Census {
  // Beyond these, a stack has mostly the loops of its thread. The innermost three often belong to a logger.
  private static final int FRAMES = 8;

  /** @param owner the binary name of the class */
  public record Sighting(String thread, String owner, String method, boolean changesDisk) {}

  private final Set<Sighting> seen = new HashSet<>();
  private List<Sighting> unreported = new ArrayList<>();
  private Set<String> processes = Set.of();
  private List<String> prefixes = List.of();

  /** Only classes whose names have one of the prefixes count. */
  public void begin(Set<String> processes, List<String> prefixes) {
    this.processes = processes;
    this.prefixes = prefixes;
  }

  /** Returns those that no earlier call has returned, in their order. */
  public List<Sighting> takeSightings() {
    List<Sighting> taken = unreported;
    unreported = new ArrayList<>();
    return taken;
  }

  /** Returns CLASS.METHOD for each method that is on the stack of any thread now. */
  public Set<String> runningMethods() {
    Set<String> methods = new HashSet<>();
    Baton.withoutHooks(() -> {
      for (StackTraceElement[] stack : Thread.getAllStackTraces().values()) {
        for (StackTraceElement frame : stack) {
          if (counts(frame.getClassName())) methods.add(frame.getClassName() + "." + frame.getMethodName());
        }
      }
    });
    return methods;
  }

  void noteStack(boolean changesDisk) {
    if (processes.isEmpty() || !Baton.isHeld() || !processes.contains(Baton.task().group().name())) return;
    Baton.withoutHooks(() -> {
      int frames = 0;
      for (StackTraceElement frame : new Throwable().getStackTrace()) {
        if (!counts(frame.getClassName())) continue;
        String thread = Thread.currentThread().getName();
        Sighting sighting = new Sighting(thread, frame.getClassName(), frame.getMethodName(), changesDisk);
        if (seen.add(sighting)) unreported.add(sighting);
        if (++frames == FRAMES) return;
      }
    });
  }

  private boolean counts(String owner) {
    for (String prefix : prefixes) {
      if (owner.startsWith(prefix)) return true;
    }
    return false;
  }
}
