import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Decompresses the records of batches for compression.py, until its input ends.
 *
 * <p>A request has the codec's number in one byte. An answer begins with a byte that is 1 after a success. Both go on
 * with a length in four bytes, and the data. The data of a failure is its description.
 */
public final class Decompressor {
  // By the number in a batch's attributes. Kafka's own wrappers of these classes differ from release to release.
  private static final Map<Integer, String> STREAMS = Map.of(
      1, "java.util.zip.GZIPInputStream",
      2, "org.xerial.snappy.SnappyInputStream",
      3, "net.jpountz.lz4.LZ4FrameInputStream",
      4, "com.github.luben.zstd.ZstdInputStream");

  private Decompressor() {}

  public static void main(String[] arguments) throws IOException {
    DataInputStream input = new DataInputStream(System.in);
    DataOutputStream output = new DataOutputStream(System.out);
    for (int codec = input.read(); codec >= 0; codec = input.read()) {
      byte[] data = input.readNBytes(input.readInt());
      try {
        answer(output, true, decompressed(codec, data));
      } catch (IOException | ReflectiveOperationException | RuntimeException | Error error) {
        Throwable cause = error instanceof InvocationTargetException ? error.getCause() : error;
        answer(output, false, cause.toString().getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  private static byte[] decompressed(int codec, byte[] data) throws IOException, ReflectiveOperationException {
    if (!STREAMS.containsKey(codec)) throw new IOException("the codec " + codec + " is unknown");
    Class<? extends InputStream> type = Class.forName(STREAMS.get(codec)).asSubclass(InputStream.class);
    try (InputStream stream = type.getConstructor(InputStream.class).newInstance(new ByteArrayInputStream(data))) {
      return stream.readAllBytes();
    }
  }

  private static void answer(DataOutputStream output, boolean isSuccess, byte[] data) throws IOException {
    output.writeBoolean(isSuccess);
    output.writeInt(data.length);
    output.write(data);
    output.flush();
  }
}
