package fencepost.junit;

import java.lang.reflect.InvocationTargetException;

/** Sends requests from inside a play. kafka/player/fencepost_player/application/requests.py lists them. */
final class Player {
  private Player() {}

  /** Returns the answer's text. A timeout is an AssertionError, and a refusal an IllegalArgumentException. */
  static String ask(String line) {
    String[] answer = ((String) call("ask", String.class, line.replaceAll("\\R", " "))).split(" ", 2);
    String text = answer.length > 1 ? answer[1] : "";
    if (answer[0].equals("done")) return text;
    if (answer[0].equals("timeout")) throw new AssertionError(text);
    throw new IllegalArgumentException(text);
  }

  /** JUnit's @Timeout leaves the thread's flag set. */
  static String askDespiteInterrupt(String line) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return ask(line);
    } finally {
      if (wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  /** Returns the number by which a request can name the work. */
  static int offer(Runnable work) {
    return (Integer) call("offer", Runnable.class, work);
  }

  /** The class exists only in the JDK of a play. */
  private static Object call(String method, Class<?> parameter, Object argument) {
    try {
      return Class.forName("fencepost.machine.Requests").getMethod(method, parameter).invoke(null, argument);
    } catch (InvocationTargetException error) {
      if (error.getCause() instanceof InterruptedException) Thread.currentThread().interrupt();
      throw new PlayException("The request \"" + argument + "\" has failed", error.getCause());
    } catch (ReflectiveOperationException error) {
      throw new PlayException("The program fencepost is older than this jar; install the jar that it brings", error);
    }
  }
}
