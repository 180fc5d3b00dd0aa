package fencepost.junit;

/**
 * Prepares what a play needs outside its JVM, such as a database. Name the class in an annotation's {@code beforePlay}.
 *
 * <p>This is the only code of a test that runs in the build's JVM, on the real clock. One instance, which needs a
 * constructor without parameters, serves all seeds of a class or method. If it is {@link AutoCloseable}, it is closed
 * after the last play.
 */
@FunctionalInterface
public interface BeforePlay {
  /**
   * Runs before each play. A seed repeats its play only if the database is in the same state each time.
   *
   * @throws Exception to make the tests errors; a failed assumption aborts them instead
   */
  void prepare(PlaySetup play) throws Exception;
}
