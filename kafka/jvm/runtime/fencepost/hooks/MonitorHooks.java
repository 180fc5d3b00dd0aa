package fencepost.hooks;

import static fencepost.hooks.Hook.Place.CALLS;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Monitor;
import fencepost.scheduler.Nanos;
import fencepost.scheduler.Task;
import java.util.concurrent.locks.ReentrantLock;

/** `synchronized`, wait and notify. The rewriter knows the methods without an annotation by their names. */
public final class MonitorHooks {
  private MonitorHooks() {}

  public static void enter(Object object) {
    Task task = Baton.task();
    task.passLock(object, false);
    task.scheduler().monitors().enter(task, object);
  }

  public static void exit() {
    Task task = Baton.task();
    task.passLock(task.scheduler().monitors().exit(task), true);
  }

  /** Class loading takes such monitors too, so they never delay a thread. */
  public static void enterIfSimulated(Object object) {
    if (Baton.isHeld()) Baton.task().scheduler().monitors().enter(Baton.task(), object);
  }

  public static void exitIfSimulated() {
    if (Baton.isHeld()) Baton.task().scheduler().monitors().exit(Baton.task());
  }

  /** Takes a lock that the JVM's own threads take too. Parking would let their timing into the play. */
  public static void lockWithoutParking(ReentrantLock lock) {
    boolean isLocked = lock.tryLock();
    while (!isLocked) {
      Thread.yield();
      isLocked = lock.tryLock();
    }
  }

  @Hook(at = CALLS, of = "java.lang.Thread.holdsLock")
  public static boolean holdsLock(Object object) {
    return Baton.task().heldMonitors().find(object) != null || Thread.holdsLock(object);
  }

  @Hook(at = CALLS, of = "java.lang.Object.wait")
  public static void await(Object object) throws InterruptedException {
    await(object, 0);
  }

  @Hook(at = CALLS, of = "java.lang.Object.wait")
  public static void await(Object object, long millis) throws InterruptedException {
    held(object).await(Nanos.ofTimeout(millis));
  }

  @Hook(at = CALLS, of = "java.lang.Object.wait")
  public static void await(Object object, long millis, int nanos) throws InterruptedException {
    await(object, roundedUp(millis, nanos));
  }

  @Hook(at = CALLS, of = "java.lang.Object.notify")
  public static void signal(Object object) {
    held(object).signal(1);
  }

  @Hook(at = CALLS, of = "java.lang.Object.notifyAll")
  public static void signalAll(Object object) {
    held(object).signal(Integer.MAX_VALUE);
  }

  static long roundedUp(long millis, int nanos) {
    return nanos > 0 && millis < Long.MAX_VALUE ? millis + 1 : millis;
  }

  private static Monitor held(Object object) {
    Monitor monitor = Baton.task().heldMonitors().find(object);
    if (monitor == null) throw new IllegalMonitorStateException("current thread is not owner");
    return monitor;
  }
}
