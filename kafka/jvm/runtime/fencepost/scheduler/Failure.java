package fencepost.scheduler;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;

/**
 * Ends the JVM when the simulation is no longer sound. An exception would not do, because the simulated program could
 * catch it, and the play would then blame that program.
 *
 * <p>Standard error gets the line "failure: CAUSE" and a stack. The methods never return, so callers write `throw`.
 */
public final class Failure {
  public static final int EXIT_CODE = 70;

  private Failure() {}

  public static Error of(String cause) {
    return of(cause, Thread.currentThread().getStackTrace());
  }

  /** The action follows the name of the calling process, as in "b1 opened a real socket". */
  public static Error ofCaller(String action) {
    return of(Baton.task().group().name() + " " + action);
  }

  public static Error of(String cause, Throwable error) {
    return of(cause + ": " + error, error.getStackTrace());
  }

  static synchronized Error of(String cause, StackTraceElement[] stack) {
    Baton.drop();
    PrintStream errors = new PrintStream(new FileOutputStream(FileDescriptor.err), true);
    errors.println("failure: " + cause);
    for (StackTraceElement frame : stack) errors.println("\tat " + frame);
    Runtime.getRuntime().halt(EXIT_CODE);
    return new AssertionError(cause);
  }
}
