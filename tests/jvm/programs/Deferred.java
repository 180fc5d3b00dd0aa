package programs;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;

/** Leaves work with each kind of executor that processes could share. The work prints its kind after about 10 s. */
public final class Deferred {
  private static final ExecutorService COMMON = ForkJoinPool.commonPool();
  private static final Timer TIMER = new Timer();
  private static final ScheduledThreadPoolExecutor SCHEDULED = new ScheduledThreadPoolExecutor(1);
  private static final ThreadPoolExecutor POOL = new ThreadPoolExecutor(1, 1, 0, SECONDS, new LinkedBlockingQueue<>());

  static {
    SCHEDULED.prestartCoreThread();
    POOL.execute(() -> Threads.attempt(() -> SECONDS.sleep(10)));
  }

  private Deferred() {}

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length > 0) {
      SCHEDULED.execute(slowly("blocks"));
    } else {
      defer();
    }
    SECONDS.sleep(60);
  }

  private static void defer() {
    CompletableFuture.runAsync(printing("delayed"), CompletableFuture.delayedExecutor(10, SECONDS));
    new CompletableFuture<String>().completeOnTimeout("timeout", 10, SECONDS).thenAccept(System.out::println);
    COMMON.execute(slowly("common"));
    ForkJoinTask.adapt(slowly("forked")).fork();
    POOL.execute(printing("pool"));
    SCHEDULED.schedule(printing("scheduled"), 10, SECONDS);
    SCHEDULED.schedule(() -> System.out.printf("callable%n"), 10, SECONDS);
    SCHEDULED.scheduleAtFixedRate(printing("periodic"), 10, 1_000, SECONDS);
    TIMER.schedule(new TimerTask() {
      @Override
      public void run() {
        System.out.println("timer");
      }
    }, 10_000);
  }

  private static Runnable printing(String kind) {
    return () -> System.out.println(kind);
  }

  private static Runnable slowly(String kind) {
    return () -> Threads.attempt(() -> {
      SECONDS.sleep(10);
      System.out.println(kind);
    });
  }
}
