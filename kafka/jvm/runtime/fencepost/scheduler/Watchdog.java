package fencepost.scheduler;

import java.time.Duration;

/**
 * Ends the play if a thread keeps the baton, because it blocks or spins where no hook sees it.
 *
 * <p>A busy machine must not look like a hang. A long turn therefore counts only if the JVM has used either a lot of
 * CPU time in it, or almost none. The watchdog counts its own ticks, so a suspended JVM does not age.
 */
public final class Watchdog extends Thread {
  private static final Duration TICK = Duration.ofMillis(500);
  private static final int IDLE_RATIO = 50; // of the elapsed time to the CPU time

  private final Scheduler scheduler;
  private final Duration patience;
  private final ProcessHandle jvm = ProcessHandle.current();

  /** Start the watchdog before the scheduler begins, so that it is a real thread. `patience` is real time. */
  public Watchdog(Scheduler scheduler, Duration patience) {
    super("watchdog");
    this.scheduler = scheduler;
    this.patience = patience;
    cpuTime(); // initialises classes now, and not at a moment that differs between plays
  }

  @Override
  public void run() {
    try {
      while (true) watchOneTurn();
    } catch (InterruptedException error) {
      throw Failure.of("the watchdog was interrupted", error);
    }
  }

  private void watchOneTurn() throws InterruptedException {
    long turn = scheduler.turns();
    Duration before = cpuTime();
    for (Duration elapsed = TICK; ; elapsed = elapsed.plus(TICK)) {
      Thread.sleep(TICK.toMillis());
      Task task = scheduler.running();
      if (scheduler.turns() != turn || task == null || scheduler.isDriver(task)) return;
      if (elapsed.compareTo(patience) < 0) continue;
      Duration used = cpuTime().minus(before);
      if (used.compareTo(patience) >= 0) throw hang(task, "computes without ever waiting");
      if (used.multipliedBy(IDLE_RATIO).compareTo(elapsed) < 0) throw hang(task, "is blocked outside the scheduler");
    }
  }

  private Duration cpuTime() {
    return jvm.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static Error hang(Task task, String state) {
    String thread = "the thread \"" + task.thread.getName() + "\" of " + task.group().name();
    return Failure.of("the play hangs, because " + thread + " " + state, task.thread.getStackTrace());
  }
}
