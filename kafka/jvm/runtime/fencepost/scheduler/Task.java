package fencepost.scheduler;

import static fencepost.scheduler.Nanos.FOREVER;
import static fencepost.scheduler.Nanos.MICROSECOND;
import static fencepost.scheduler.Nanos.MILLISECOND;

import java.io.IOException;
import java.nio.channels.Channel;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A simulated thread. It runs in no time until it blocks, and each wake-up takes a drawn time. */
public final class Task {
  private static final long LEAST_WAKE_UP = 10 * MICROSECOND;
  private static final long TIMER_SLACK = 50 * MICROSECOND; // Linux's default, see PR_SET_TIMERSLACK in prctl(2)

  // A busy loop would stop the clock. Its turns therefore take time, and more the longer it lasts.
  private static final long SPIN_GROWTH = 20 * MICROSECOND;
  private static final long LONGEST_SPIN = 5 * MILLISECOND;
  private static final int POLLS_BEFORE_SPINNING = 20_000;
  private static final int POLLS_PER_SPIN = 20;
  private static final int LOCKS_BEFORE_SPINNING = 50_000;
  private static final int LOCKS_PER_SPIN = 499; // a prime, so that the attempts reach every lock of a loop

  final Thread thread;
  final int number;
  boolean hasRealThread;
  Channel blockingChannel; // null outside a ChannelCall
  long lastLocks; // LockDelays keeps these two
  long delaysPaid;

  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Waiters joiners = new Waiters();
  private final HeldMonitors heldMonitors = new HeldMonitors();
  private TaskGroup group;
  private Event wakeUp;
  private Thread.State state = Thread.State.RUNNABLE;
  private boolean isAlive = true;
  private boolean hasPermit;
  private boolean isInterrupted;
  private boolean waitsAtFirstLock;
  private long polls; // since the thread last blocked
  private long releases; // of locks, likewise
  private long spins; // likewise

  Task(Thread thread, TaskGroup group, int number) {
    this.thread = thread;
    this.group = group;
    this.number = number;
    scheduler = group.scheduler();
    random = group.newRandom();
  }

  public TaskGroup group() {
    return group;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public SplittableRandom random() {
    return random;
  }

  public HeldMonitors heldMonitors() {
    return heldMonitors;
  }

  public boolean isAlive() {
    return isAlive;
  }

  /** As in the JDK, a thread that waits for a socket or a disk is RUNNABLE. */
  public Thread.State state() {
    return isAlive ? state : Thread.State.TERMINATED;
  }

  /** Makes the calling task a part of another process for one piece of work. Returns the group for returnTo. */
  public TaskGroup visit(TaskGroup host) {
    TaskGroup home = group;
    if (host != home) host.visitors++;
    group = host;
    return home;
  }

  /** Never returns if the task's own process has been killed in the meantime. */
  public void returnTo(TaskGroup home) {
    if (group != home) group.visitors--;
    group = home;
    if (home.isKilled()) delay(FOREVER);
  }

  /** Blocks until the condition holds or the timeout ends. Whoever makes the condition true must call wake. */
  public void await(long timeout, BooleanSupplier condition) {
    if (timeout <= 0 || condition.getAsBoolean()) {
      notePoll();
      return;
    }
    polls = 0;
    releases = 0;
    spins = 0;
    block(scheduler.isDriver(this) ? timeout : Math.min(timeout, FOREVER) + TIMER_SLACK, condition);
  }

  /** Like await, but an interrupt ends the wait unless the condition holds. */
  public void awaitInterruptibly(long timeout, BooleanSupplier condition) throws InterruptedException {
    awaitVisibly(timeout, () -> isInterrupted || condition.getAsBoolean());
    if (isInterrupted && !condition.getAsBoolean()) {
      isInterrupted = false;
      throw new InterruptedException();
    }
  }

  /** Sleeps, and ignores interrupts. */
  public void delay(long duration) {
    await(duration, () -> false);
  }

  /** The calling task is about to take the lock, or has released it. It may lose the processor here. */
  public void passLock(Object lock, boolean isRelease) {
    if (waitsAtFirstLock && LockDelays.holdsNoRealLock(Task::isOfProgram)) {
      waitsAtFirstLock = false;
      delay(scheduler.slowness());
    }
    if (isRelease) noteRelease();
    LockDelays delays = scheduler.lockDelays();
    if (delays != null) delays.visit(this, lock, isRelease);
  }

  /** A loop around a mock, such as a consumer whose poll returns at once, takes locks but never reads the clock. */
  private void noteRelease() {
    releases++;
    if (releases < LOCKS_BEFORE_SPINNING || releases % LOCKS_PER_SPIN != 0 || !group.isOfUser()) return;
    if (LockDelays.holdsNoRealLock(Task::isOfProgram)) spin(() -> false);
  }

  /** Whether the calling task could block other processes, because it runs an initialiser or has a class's monitor. */
  public boolean holdsSharedLock() {
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (frame.getMethodName().equals("<clinit>")) return true;
    }
    return heldMonitors.hasClass() || group.visitors > 0;
  }

  /** A thread that defines a class is not in a busy loop. A framework's start takes very many locks. */
  public void noteNewClass() {
    releases = 0;
  }

  /** The JVM may hold a real lock while it calls a class loader. */
  private static boolean isOfProgram(StackTraceElement frame) {
    return frame.getModuleName() == null && !frame.getMethodName().equals("loadClass");
  }

  /**
   * Makes a new task wait at its first lock, until the tasks that were started with it have had their first turns.
   *
   * <p>Shutdown hooks run side by side. Computing takes no time here, so one could otherwise do all its work before
   * another has begun. Kafka Connect hangs if its hook gets that far ahead of Jetty's.
   */
  public void waitAtFirstLock() {
    waitsAtFirstLock = true;
  }

  /** Lets the task check its condition again. */
  public void wake() {
    if (hasRealThread) wakeAfter(0);
  }

  /** Charges one turn of a busy loop. The turn ends early if the condition comes true. */
  public void spin(BooleanSupplier condition) {
    spins++;
    block(Math.min(spins * SPIN_GROWTH, LONGEST_SPIN), condition);
  }

  /** Counts a look at the clock, or a wait that did not block. Very many of these in a row are a busy loop. */
  public void notePoll() {
    polls++;
    if (polls >= POLLS_BEFORE_SPINNING && polls % POLLS_PER_SPIN == 0 && !scheduler.isDriver(this)) spin(() -> false);
  }

  public void park(long timeout) {
    awaitVisibly(timeout, () -> hasPermit || isInterrupted);
    hasPermit = false;
  }

  public void unpark() {
    hasPermit = true;
    wake();
  }

  public boolean isInterrupted() {
    return isInterrupted;
  }

  public void setInterrupted(boolean interrupted) {
    isInterrupted = interrupted;
    if (!interrupted || !isAlive) return;
    wake();
    try {
      if (blockingChannel != null) blockingChannel.close();
    } catch (IOException error) {
      throw Failure.of("an interrupt cannot close a channel", error);
    }
  }

  /** Blocks the calling task until this task has ended. */
  public void join(long timeout) throws InterruptedException {
    joiners.awaitInterruptibly(timeout, () -> !isAlive);
  }

  /** The last call of the task's own thread. */
  public void end() {
    isAlive = false;
    joiners.wakeAll();
    group.remove(this);
    scheduler.passBaton(this);
  }

  /** Keeps an earlier wake-up. The drawn latencies decide the order of the threads. */
  void wakeAfter(long delay) {
    long latency = scheduler.isDriver(this) ? 0 : random.nextLong(LEAST_WAKE_UP, scheduler.slowness());
    if (wakeUp != null && wakeUp.time() <= scheduler.now() + delay + latency) return;
    scheduler.cancel(wakeUp);
    wakeUp = scheduler.after(delay + latency, this::becomeRunnable);
  }

  void setState(Thread.State newState) {
    state = newState;
  }

  private void awaitVisibly(long timeout, BooleanSupplier condition) {
    state = timeout < FOREVER ? Thread.State.TIMED_WAITING : Thread.State.WAITING;
    await(timeout, condition);
    state = Thread.State.RUNNABLE;
  }

  private void becomeRunnable() {
    wakeUp = null;
    if (isAlive) group.runWhenAllowed(this);
  }

  private void block(long timeout, BooleanSupplier condition) {
    long deadline = scheduler.now() + timeout;
    while (!condition.getAsBoolean() && scheduler.now() < deadline) {
      if (timeout < FOREVER) wakeAfter(deadline - scheduler.now());
      scheduler.passBaton(this);
    }
  }
}
