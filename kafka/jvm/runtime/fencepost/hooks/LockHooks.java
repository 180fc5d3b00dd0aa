package fencepost.hooks;

import static fencepost.hooks.Hook.Place.CALLS;

import fencepost.scheduler.Baton;
import java.util.concurrent.locks.Lock;

/** The locks of java.util.concurrent, at which a thread may lose the processor. They wait by parking. */
public final class LockHooks {
  private static final String ANY = "java.util.concurrent.locks.Lock";
  private static final String REENTRANT = "java.util.concurrent.locks.ReentrantLock";
  private static final String READ = "java.util.concurrent.locks.ReentrantReadWriteLock$ReadLock";
  private static final String WRITE = "java.util.concurrent.locks.ReentrantReadWriteLock$WriteLock";

  private LockHooks() {}

  @Hook(at = CALLS, of = {ANY + ".lock", REENTRANT + ".lock", READ + ".lock", WRITE + ".lock"})
  public static void lock(Lock lock) {
    Baton.task().passLock(lock, false);
    lock.lock();
  }

  @Hook(at = CALLS, of = {ANY + ".unlock", REENTRANT + ".unlock", READ + ".unlock", WRITE + ".unlock"})
  public static void unlock(Lock lock) {
    lock.unlock();
    Baton.task().passLock(lock, true);
  }
}
