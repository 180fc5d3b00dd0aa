package programs;

import java.io.IOException;
import java.nio.channels.Selector;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Small programs about time, threads and processes. The first argument chooses one. */
public final class Threads {
  private static final Object SHARED = new Object();
  private static final long HOUR = 3_600_000;

  interface Work {
    void run() throws Exception;
  }

  private Threads() {}

  public static void main(String[] arguments) throws Exception {
    switch (arguments[0]) {
      case "clocks" -> clocks();
      case "origin" -> System.out.println(System.currentTimeMillis() - System.nanoTime() / 1_000_000);
      case "lateness" -> lateness();
      case "chance" -> chance();
      case "monitors" -> monitors();
      case "interrupts" -> interrupts();
      case "states" -> states();
      case "seeded" -> seededSecureRandom();
      case "map" -> blockInMap();
      case "busy" -> busyLoops();
      case "ticks" -> ticks();
      case "exit" -> System.exit(3);
      case "timeout" -> System.out.println(
          new CompletableFuture<String>().completeOnTimeout("late", 1, TimeUnit.SECONDS).get());
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  static Thread start(Work work) {
    Thread thread = new Thread(() -> attempt(work));
    thread.start();
    return thread;
  }

  static void attempt(Work work) {
    try {
      work.run();
    } catch (Exception error) {
      System.out.println(error.getClass().getSimpleName());
    }
  }

  private static void clocks() throws InterruptedException {
    LongSupplier reference = System::currentTimeMillis;
    long before = System.nanoTime();
    Thread sleeper = new Thread() {
      @Override
      public void run() {
        attempt(() -> sleep(HOUR));
      }
    };
    sleeper.start();
    sleeper.join();
    TimeUnit.HOURS.sleep(1);
    System.out.println(new CountDownLatch(1).await(1, TimeUnit.HOURS));
    System.out.println(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - before));
    System.out.println(Instant.now().toString().substring(0, 16));
    System.out.println(new Date().getTime() - reference.getAsLong());
  }

  private static void lateness() throws IOException, InterruptedException {
    try (Selector selector = Selector.open()) {
      long start = System.nanoTime();
      selector.select(30_000);
      long middle = System.nanoTime();
      Thread.sleep(30_000);
      System.out.println((middle - start) + "\n" + (System.nanoTime() - middle));
    }
  }

  private static void chance() throws InterruptedException {
    System.out.println(new Random(7).nextInt() + " " + new Object().hashCode() + " " + Set.of(1, 2, 3, 4, 5, 6, 7));
    System.out.println(new Random().nextLong());
    System.out.println(new SecureRandom().nextLong());
    System.out.println(new SplittableRandom().nextLong());
    System.out.println(ThreadLocalRandom.current().nextLong());
    System.out.println(Math.random());
    System.out.println(UUID.randomUUID());
    List<Thread> threads = new ArrayList<>();
    for (String letter : "abcdefghij".split("")) threads.add(start(() -> System.out.print(letter)));
    for (Thread thread : threads) thread.join();
  }

  private static synchronized void sleepAndThrow() throws InterruptedException {
    System.out.println("enters");
    Thread.sleep(1_000);
    throw new IllegalStateException();
  }

  private static void monitors() throws InterruptedException {
    List<Thread> rivals = List.of(start(Threads::sleepAndThrow), start(Threads::sleepAndThrow));
    for (Thread rival : rivals) rival.join();
    StringBuilder lock = new StringBuilder();
    synchronized (lock) {
      synchronized (lock) {
        start(() -> {
          synchronized (lock) {
            attempt(lock::notify);
            Thread.sleep(1_000);
            lock.append("notified");
          }
        });
        lock.wait();
      }
      System.out.println(lock + " " + Thread.holdsLock(lock));
    }
    attempt(lock::notify);
  }

  private static void interrupts() throws InterruptedException {
    Work selects = () -> System.out.println(Selector.open().select() + " " + Thread.interrupted());
    for (Work work : List.<Work>of(() -> Thread.sleep(HOUR), () -> new CountDownLatch(1).await(), selects)) {
      Thread thread = start(work);
      thread.join(1_000);
      System.out.print(thread.isAlive() + " ");
      thread.interrupt();
      thread.join();
    }
  }

  private static void states() throws InterruptedException {
    Work enters = () -> {
      synchronized (SHARED) {
        Thread.yield();
      }
    };
    Work waits = new CountDownLatch(1)::await;
    synchronized (SHARED) {
      for (Work work : List.of(() -> Thread.sleep(HOUR), waits, enters, () -> Selector.open().select(), () -> {})) {
        Thread thread = start(work);
        thread.join(1_000);
        System.out.println(thread.getState());
      }
      System.exit(0);
    }
  }

  private static void seededSecureRandom() throws NoSuchAlgorithmException {
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(1);
    System.out.println(random.nextLong() + "\n" + SecureRandom.getInstance("SHA1PRNG").nextLong());
  }

  private static void blockInMap() {
    Map<String, Integer> map = new ConcurrentHashMap<>(Map.of("key", 0));
    for (int i = 0; i < 2; i++) {
      start(() -> System.out.println(map.compute("key", (key, value) -> {
        attempt(() -> Thread.sleep(1_000));
        return value + 1;
      })));
    }
  }

  private static void busyLoops() throws IOException {
    Selector selector = Selector.open();
    for (Work turn : List.<Work>of(System::nanoTime, Thread::yield, Thread::onSpinWait, selector::selectNow)) {
      Thread sleeper = start(() -> Thread.sleep(10_000));
      while (sleeper.isAlive()) attempt(turn);
      System.out.println("ended");
    }
  }

  private static void ticks() throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("hook")));
    synchronized (SHARED) {
      try {
        while (true) {
          System.out.println("tick");
          Thread.sleep(10_000);
        }
      } finally {
        System.out.println("finally");
      }
    }
  }
}
