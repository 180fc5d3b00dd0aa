package fencepost.junit;

/** An error of a test in a play: the test threw an exception, could not run, or its play was undecided. */
public final class PlayException extends RuntimeException {
  private static final long serialVersionUID = 1;

  PlayException(String message) {
    super(message);
  }

  PlayException(String message, Throwable cause) {
    super(message, cause);
  }
}
