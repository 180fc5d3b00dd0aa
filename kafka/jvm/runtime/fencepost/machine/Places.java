package fencepost.machine;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Nanos;
import fencepost.scheduler.Task;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Stops a thread at a watched place in its code, until the driver lets it go on. The thread keeps its locks.
 *
 * <p>A probe is a numbered call of PlaceHooks in a method. Passing a probe takes no time and draws no number, so only a
 * stop changes the play.
 */
public final class Places {
  /** Learns that a thread has stopped. Several watches can share one stop. */
  public interface Listener {
    void stopped(String watch, long stop, String process, int probe, String thread);
  }

  /**
   * What the driver waits for.
   *
   * @param thread a part of the thread's name
   * @param words if there are any, a thread must have written a line with them, in this order, before it reaches a
   *     probe. It cannot stop where it writes, because the processes share the locks of their loggers.
   * @param since the Unix time from which arrivals count
   * @param nth the first arrival that stops its thread
   * @param times how many threads stop
   */
  public record Order(Set<String> processes, String thread, Set<Integer> probes, List<String> words, long since,
      long nth, long times) {}

  private static final class Watch {
    private final String id;
    private final Order order;
    private final List<Task> writers = new ArrayList<>(); // of a matching line, on their way to a probe
    private long arrivals;
    private long stops;

    Watch(String id, Order order) {
      this.id = id;
      this.order = order;
    }

    boolean concerns(Task task) {
      return order.processes.contains(task.group().name()) && task.scheduler().now() >= order.since
          && Thread.currentThread().getName().contains(order.thread);
    }

    boolean isDue(Task task, int probe) {
      if (!order.probes.contains(probe) || !concerns(task)) return false;
      return (order.words.isEmpty() || writers.remove(task)) && ++arrivals >= order.nth;
    }

    boolean matches(String line) {
      int from = 0;
      for (String part : order.words) {
        int at = line.indexOf(part, from);
        if (at < 0) return false;
        from = at + part.length();
      }
      return true;
    }
  }

  private final List<Watch> watches = new ArrayList<>();
  private final Map<Long, Task> stopped = new HashMap<>(); // by the number of the stop
  private long[] visits = new long[0]; // by probe
  private Listener listener;
  private long count;

  public void setListener(Listener replacement) {
    listener = replacement;
  }

  public void watch(String id, Order order) {
    watches.add(new Watch(id, order));
  }

  /** A watch that has ended already is no error. */
  public void cancel(String id) {
    watches.removeIf(watch -> watch.id.equals(id));
  }

  /** Returns how often threads have passed each probe. Probes beyond the array's end have had no visit. */
  public long[] visits() {
    return visits.clone();
  }

  /** The thread's next operation on its process's disk fails. `onError` then gets the path of that file. */
  public void failNextOperation(long stop, Consumer<Path> onError) {
    Task task = stopped.get(stop);
    ((VirtualProcess) task.group()).disk().failNextOperation(task, onError);
  }

  public void release(long stop) {
    stopped.remove(stop).wake();
  }

  /** A thread that may not stop here leaves its turn to the next arrival. */
  public void reach(int probe) {
    Task task = Baton.task();
    if (probe >= visits.length) visits = Arrays.copyOf(visits, 2 * probe + 1);
    visits[probe]++;
    List<Watch> due = new ArrayList<>(0);
    for (Watch watch : watches) {
      if (watch.isDue(task, probe)) due.add(watch);
    }
    if (due.isEmpty() || task.holdsSharedLock()) return;
    long stop = ++count;
    stopped.put(stop, task);
    for (Watch watch : due) {
      if (++watch.stops == watch.order.times) watches.remove(watch);
      listener.stopped(watch.id, stop, task.group().name(), probe, Thread.currentThread().getName());
    }
    task.await(Nanos.FOREVER, () -> !stopped.containsKey(stop));
  }

  void noteOutput(byte[] bytes, int offset, int length) {
    for (Watch watch : watches) {
      Task task = Baton.task();
      if (watch.order.words.isEmpty() || !watch.concerns(task) || watch.writers.contains(task)) continue;
      for (String line : new String(bytes, offset, length, StandardCharsets.UTF_8).split("\n")) {
        if (!watch.matches(line)) continue;
        watch.writers.add(task);
        break;
      }
    }
  }
}
