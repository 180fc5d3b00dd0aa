package fencepost.machine;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Leads System.in, System.out and System.err to the process of the calling thread. */
final class StandardStreams {
  private StandardStreams() {}

  static void install() {
    System.setIn(new Input());
    System.setOut(new PrintStream(new Output(true), false, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(new Output(false), false, StandardCharsets.UTF_8));
  }

  private static final class Input extends InputStream {
    @Override
    public int read() {
      return VirtualProcess.current().readInput();
    }
  }

  private static final class Output extends OutputStream {
    private final boolean isWatched;

    Output(boolean isWatched) {
      this.isWatched = isWatched;
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      VirtualProcess.current().writeOutput(bytes, offset, length, isWatched);
    }
  }
}
