package bytecode;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * The classes of AddSwitches ask this class whether a defect is on.
 *
 * <p>The variable DRAWN_DEFECT has the number of that defect, or -1. DRAWN_DEFECT_REACHED names an existing file with
 * one byte for each defect, which becomes 1 when the play reaches that defect's instruction.
 */
public final class DefectSwitch {
  private static final int CHOSEN = Integer.parseInt(System.getenv("DRAWN_DEFECT"));
  private static final ByteBuffer REACHED = map(System.getenv("DRAWN_DEFECT_REACHED"));

  private DefectSwitch() {}

  public static boolean isOn(int defect) {
    REACHED.put(defect, (byte) 1);
    return defect == CHOSEN;
  }

  /** A mapped file needs no last call, so it does not matter how the JVM ends. */
  private static ByteBuffer map(String path) {
    try (RandomAccessFile file = new RandomAccessFile(path, "rw")) {
      return file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, file.length());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
