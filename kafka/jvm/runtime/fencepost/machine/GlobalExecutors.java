package fencepost.machine;

import fencepost.scheduler.Failure;
import java.lang.reflect.Constructor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/** The executors of which a JVM has one each. Their threads end with the process. */
public final class GlobalExecutors {
  private ScheduledThreadPoolExecutor delayer;
  private ForkJoinPool commonPool;

  GlobalExecutors() {}

  /** Returns the timer of CompletableFuture. */
  public ScheduledExecutorService delayer() {
    if (delayer == null) {
      delayer = new ScheduledThreadPoolExecutor(1, work -> {
        Thread thread = new Thread(work, "CompletableFutureDelayScheduler");
        thread.setDaemon(true);
        return thread;
      });
      delayer.setRemoveOnCancelPolicy(true);
    }
    return delayer;
  }

  public ForkJoinPool commonPool() {
    if (commonPool == null) commonPool = newCommonPool();
    return commonPool;
  }

  private static ForkJoinPool newCommonPool() {
    try {
      Constructor<ForkJoinPool> constructor = ForkJoinPool.class.getDeclaredConstructor(byte.class);
      constructor.setAccessible(true);
      return constructor.newInstance((byte) 0);
    } catch (ReflectiveOperationException error) {
      throw Failure.of("this JDK makes its common pool in an unknown way", error);
    }
  }
}
