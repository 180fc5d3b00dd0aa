package fencepost.scheduler;

import java.util.ArrayList;
import java.util.List;

/** The lock and the wait set of one object (JLS 17.1 and 17.2). */
public final class Monitor {
  final Object object;
  int users; // the tasks that hold, enter or wait on this monitor

  private Task owner;
  private long releases;
  // Most monitors are never contended, so these two are created at their first use.
  private Waiters entering;
  private List<Task> waitSet;

  Monitor(Object object) {
    this.object = object;
  }

  /** Object.wait. The calling task holds the monitor. */
  public void await(long timeout) throws InterruptedException {
    Task caller = owner;
    if (waitSet == null) waitSet = new ArrayList<>();
    waitSet.add(caller);
    release();
    try {
      caller.awaitInterruptibly(timeout, () -> !waitSet.contains(caller));
    } finally {
      waitSet.remove(caller);
      acquire(caller);
    }
  }

  /** Notifies at most that many tasks, the longest waiting first, as HotSpot does. */
  public void signal(int most) {
    for (int i = 0; i < most && waitSet != null && !waitSet.isEmpty(); i++) waitSet.remove(0).wake();
  }

  void acquire(Task task) {
    if (owner != null) {
      if (entering == null) entering = new Waiters();
      if (owner.group() != task.group()) limitForeignWait(task);
      task.setState(Thread.State.BLOCKED);
      entering.await(() -> owner == null);
      task.setState(Thread.State.RUNNABLE);
    }
    owner = task;
  }

  void release() {
    owner = null;
    releases++;
    if (entering != null) entering.wakeAll();
  }

  void abandon(TaskGroup killed) {
    if (waitSet != null) waitSet.removeIf(task -> task.group() == killed);
    if (owner != null && owner.group() == killed) release();
  }

  /** Real processes share no locks. A long wait here would spread one process's pause or slow disk to another. */
  private void limitForeignWait(Task waiter) {
    long releasesBefore = releases;
    StackTraceElement[] stack = waiter.thread.getStackTrace();
    waiter.scheduler().after(Nanos.SECOND, () -> {
      if (releases != releasesBefore || waiter.group().isKilled()) return;
      throw Failure.of(waiter.group().name() + " waits for a lock of " + owner.group().name()
          + ", because the processes share their static fields", stack);
    });
  }
}
