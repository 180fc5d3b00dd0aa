package fencepost.scheduler;

import java.util.concurrent.TimeUnit;

/** Units of time. Every time and duration of the runtime is in nanoseconds, unless its name says otherwise. */
public final class Nanos {
  public static final long MICROSECOND = 1_000;
  public static final long MILLISECOND = 1_000_000;
  public static final long SECOND = 1_000_000_000;
  /** This duration and all longer ones never end. Adding a time to it does not overflow. */
  public static final long FOREVER = Long.MAX_VALUE / 2;

  private Nanos() {}

  /** Converts a timeout of the JDK, where 0 means no limit. A negative timeout is an IllegalArgumentException. */
  public static long ofTimeout(long millis) {
    if (millis < 0) throw new IllegalArgumentException("timeout value is negative");
    return millis == 0 ? FOREVER : TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
