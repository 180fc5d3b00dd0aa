package fencepost.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The tasks that wait for a change of one object. */
public final class Waiters {
  private final List<Task> tasks = new ArrayList<>();

  /** Blocks the calling task without a limit, and ignores interrupts. */
  public void await(BooleanSupplier condition) {
    Task caller = Baton.task();
    tasks.add(caller);
    if (!condition.getAsBoolean()) caller.await(Nanos.FOREVER, condition);
    tasks.remove(caller);
  }

  public void awaitInterruptibly(long timeout, BooleanSupplier condition) throws InterruptedException {
    Task caller = Baton.task();
    tasks.add(caller);
    try {
      caller.awaitInterruptibly(timeout, condition);
    } finally {
      tasks.remove(caller);
    }
  }

  public void wakeAll() {
    for (Task task : tasks) task.wake();
  }
}
