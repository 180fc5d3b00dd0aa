package fencepost.scheduler;

import java.io.IOException;

/**
 * The right to run. Only one simulated thread has it at a time, so the runtime needs no locks.
 *
 * <p>The holder is the runtime's only global state, because a hook has no other way to find its machine. This class
 * must have no static initialiser: the JVM calls it early in its boot.
 */
public final class Baton {
  private static volatile Task holder;
  private static volatile Scheduler scheduler;

  /** Work that the runtime does on real files. */
  public interface FileWork {
    void run() throws IOException;
  }

  private Baton() {}

  /** Returns false in the JVM's own threads, for which the JDK behaves as usual. */
  public static boolean isHeld() {
    Task task = holder;
    return task != null && task.thread == Thread.currentThread();
  }

  /** Returns the calling thread's task. A thread without the baton ends the play. */
  public static Task task() {
    Task task = holder;
    if (task == null || task.thread != Thread.currentThread()) throw outsider("ran the program's code");
    return task;
  }

  /** Runs the work without the hooks. No simulated thread runs meanwhile. An error of the real disk ends the play. */
  public static void withoutHooks(FileWork work) {
    Task task = task();
    holder = null;
    try {
      work.run();
    } catch (IOException error) {
      throw Failure.of("a file of a virtual disk cannot be used", error);
    } finally {
      holder = task;
    }
  }

  /** Ends the play if a thread without the baton wakes a simulated thread, which would never notice. */
  public static void checkWakeUp(Thread woken) {
    Scheduler started = scheduler;
    if (started != null && !isHeld() && started.taskOf(woken) != null) throw outsider("woke a simulated thread");
  }

  /** Gives the calling thread the unchanged JDK for good, so that it can end the JVM. */
  public static void drop() {
    if (isHeld()) holder = null;
  }

  static void create(Task first) {
    scheduler = first.scheduler();
    holder = first;
  }

  static void giveTo(Task task) {
    holder = task;
  }

  private static Error outsider(String action) {
    return Failure.of("the thread \"" + Thread.currentThread().getName() + "\" " + action + " outside the scheduler");
  }
}
