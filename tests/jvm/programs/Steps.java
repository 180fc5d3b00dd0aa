package programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Two threads that pass the same methods, for the tests of places. */
public final class Steps {
  private static final Object LOCK = new Object();

  private Steps() {}

  /** Each thread makes three steps, a second apart, under one lock. The thread "late" begins half a second later. */
  public static void main(String[] arguments) {
    new Thread(() -> walk(3_000), "early").start();
    new Thread(() -> walk(3_500), "late").start();
  }

  private static void walk(long wait) {
    try {
      Thread.sleep(wait);
      for (int number = 1; number <= 3; number++) {
        synchronized (LOCK) {
          step(Thread.currentThread().getName() + number);
        }
        Thread.sleep(1_000);
      }
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  private static void step(String name) {
    try {
      Files.writeString(Path.of("a", name), name);
      System.out.println("wrote " + name);
    } catch (IOException error) {
      System.out.println(error.getMessage());
    }
  }
}
