package fencepost.scheduler;

import static fencepost.scheduler.Nanos.MICROSECOND;
import static fencepost.scheduler.Nanos.SECOND;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import jdk.internal.misc.Unsafe;

/**
 * The virtual clock and its events. The scheduler has no thread of its own: a thread that blocks runs the events until
 * one of them wakes a task, and then hands the baton to that task.
 */
public final class Scheduler {
  private static final long START = 1_767_225_600 * SECOND; // 2026-01-01 in Unix time
  private static final long LONGEST_UPTIME = 1_000 * 86_400 * SECOND;
  // The slowness doubles from an idle machine's 0.1 ms up to a busy machine's 3.2 ms.
  private static final long LEAST_SLOWNESS = 100 * MICROSECOND;
  private static final int SLOWNESS_LEVELS = 6;
  private static final int LAST_ID_OF_JVM = 99;
  private static final Method START_THREAD = nativeStart();

  private final TreeSet<Event> events = new TreeSet<>();
  private final Map<Long, Task> tasksByThreadId = new HashMap<>();
  private final Fingerprint fingerprint = new Fingerprint();
  private final Monitors monitors = new Monitors();
  private final SplittableRandom random;
  private final long slowness;
  private final long bootTime;
  private long now = START;
  private long eventCount;
  private Task driver;
  private Task chosen;
  private LockDelays lockDelays;
  private long switches;
  // The watchdog reads these two.
  private volatile Task running;
  private volatile long turns;

  public Scheduler(long seed) {
    random = new SplittableRandom(seed);
    slowness = LEAST_SLOWNESS << random.nextInt(SLOWNESS_LEVELS);
    bootTime = START - new SplittableRandom(~seed).nextLong(SECOND, LONGEST_UPTIME);
  }

  /**
   * Makes the calling thread the driver, and gives it the baton. The driver always waits with a deadline, and wakes at
   * the exact time. Its turns are not in the fingerprint, so looking at a play does not change the play.
   */
  public Task begin(TaskGroup group) {
    // A debugger's agent has threads of its own, which must not shift the ids that a program can read.
    long id = 0;
    while (id < LAST_ID_OF_JVM) id = idOf(new Thread(""));
    driver = register(Thread.currentThread(), group);
    driver.hasRealThread = true;
    running = driver;
    Baton.create(driver);
    return driver;
  }

  /** Returns the Unix time. */
  public long now() {
    return now;
  }

  /**
   * Returns the time since a drawn boot, like CLOCK_MONOTONIC. All processes have the same origin, because they share
   * their static fields: a correct program may keep a reading there, which another process then subtracts from its own.
   */
  public long uptime() {
    return now - bootTime;
  }

  /** Returns the longest time that a woken thread waits for a CPU. */
  public long slowness() {
    return slowness;
  }

  public Fingerprint fingerprint() {
    return fingerprint;
  }

  public Monitors monitors() {
    return monitors;
  }

  /** Returns null if threads switch only where they block. */
  public LockDelays lockDelays() {
    return lockDelays;
  }

  public void setLockDelays(LockDelays delays) {
    lockDelays = delays;
  }

  /** Returns how often a thread other than the driver has got the baton. */
  public long switches() {
    return switches;
  }

  /** Tells the watchdog that the running thread has talked to a real server, and therefore does not hang. */
  public void noteOutsideWork() {
    turns++;
  }

  public SplittableRandom newRandom() {
    return random.split();
  }

  public Event after(long delay, Runnable action) {
    Event event = new Event(now + delay, eventCount++, action);
    events.add(event);
    return event;
  }

  /** Does nothing for null, or for an event that has run. */
  public void cancel(Event event) {
    if (event != null) events.remove(event);
  }

  /** Returns null for a thread that has not been started, or that belongs to the JVM. */
  public Task taskOf(Thread thread) {
    return thread == null ? null : tasksByThreadId.get(idOf(thread));
  }

  Task register(Thread thread, TaskGroup group) {
    Task task = new Task(thread, group, tasksByThreadId.size());
    tasksByThreadId.put(idOf(thread), task);
    return task;
  }

  boolean isDriver(Task task) {
    return task == driver;
  }

  Task running() {
    return running;
  }

  long turns() {
    return turns;
  }

  /** Called by an event: this task runs next. */
  void choose(Task task) {
    chosen = task;
  }

  /** Returns when the calling task is chosen again, or at once if its thread is ending. */
  void passBaton(Task caller) {
    boolean isEnding = !caller.isAlive();
    Task next = runEventsUntilChoice();
    running = next;
    turns++;
    if (next != driver) {
      switches++;
      fingerprint.add(now);
      fingerprint.add(next.number);
    }
    if (next == caller) return;
    handOver(next);
    while (!isEnding && !Baton.isHeld()) Unsafe.getUnsafe().park(false, 0);
  }

  private Task runEventsUntilChoice() {
    chosen = null;
    try {
      while (chosen == null) {
        Event event = events.pollFirst();
        now = event.time();
        event.action().run();
      }
    } catch (RuntimeException error) {
      throw Failure.of("an event of the runtime failed", error);
    }
    return chosen;
  }

  /** A real thread starts only at its first turn, so Thread.run needs no hook. */
  private static void handOver(Task next) {
    boolean hasRealThread = next.hasRealThread;
    next.hasRealThread = true;
    Baton.giveTo(next);
    if (hasRealThread) {
      Unsafe.getUnsafe().unpark(next.thread);
    } else {
      startRealThread(next.thread);
    }
  }

  /** Starts the thread as the unchanged JDK does. */
  public static void startRealThread(Thread thread) {
    try {
      START_THREAD.invoke(thread);
    } catch (ReflectiveOperationException error) {
      throw Failure.of("the JVM lacks the memory or the permission for another thread", error.getCause());
    }
  }

  private static Method nativeStart() {
    try {
      Method start = Thread.class.getDeclaredMethod("start0");
      start.setAccessible(true);
      return start;
    } catch (NoSuchMethodException error) {
      throw Failure.of("this JDK starts its threads in an unknown way", error);
    }
  }

  @SuppressWarnings("deprecation") // JDK 17 lacks threadId
  private static long idOf(Thread thread) {
    return thread.getId();
  }
}
