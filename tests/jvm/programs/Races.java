package programs;

import java.util.concurrent.locks.ReentrantLock;

/** Two threads read and write a counter under separate acquisitions of a lock. The argument chooses the lock. */
public final class Races {
  private static final int ROUNDS = 200;

  private final ReentrantLock lock = new OverridingLock();
  private final boolean usesMonitor;
  private int counter;
  private long longest;

  private static final class OverridingLock extends ReentrantLock {
    private static final long serialVersionUID = 1;

    @Override
    public void lock() {
      super.lock();
    }
  }

  /** Both threads need this class, so a delay in its initialiser would hang the play. */
  private static final class Step {
    static final int SIZE = size();

    private static int size() {
      Races races = new Races(true);
      for (int i = 0; i < ROUNDS; i++) races.locked(() -> races.counter = 1);
      return races.counter;
    }
  }

  private Races(boolean usesMonitor) {
    this.usesMonitor = usesMonitor;
  }

  /** Prints the lost updates, and the longest wait for the lock in milliseconds. */
  public static void main(String[] arguments) throws InterruptedException {
    Races races = new Races(arguments[0].equals("monitor"));
    Thread other = new Thread(races::count);
    other.start();
    races.count();
    other.join();
    System.out.println(2 * ROUNDS - races.counter);
    System.out.println(races.longest);
  }

  private void count() {
    int size = Step.SIZE;
    int[] seen = new int[1];
    for (int i = 0; i < ROUNDS; i++) {
      long before = System.currentTimeMillis();
      locked(() -> longest = Math.max(longest, System.currentTimeMillis() - before));
      locked(() -> seen[0] = counter);
      locked(() -> counter = seen[0] + size);
    }
  }

  private void locked(Runnable work) {
    if (usesMonitor) {
      synchronized (this) {
        work.run();
      }
    } else {
      Runnable release = lock::unlock;
      lock.lock();
      work.run();
      release.run();
    }
  }
}
