package applications;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Programs for --client that need no Kafka. The first argument chooses one. */
public final class Conduct {
  private static int starts;

  private Conduct() {}

  @SuppressWarnings("restricted") // JDK 25 warns of loadLibrary
  public static void main(String[] arguments) throws IOException, InterruptedException {
    switch (arguments[0]) {
      case "returns" -> Thread.sleep(3_000);
      case "fails" -> fail();
      case "loses-thread" -> loseThread();
      case "serves" -> Thread.sleep(Long.MAX_VALUE);
      case "hangs" -> hang();
      case "hangs-at-exit" -> Runtime.getRuntime().addShutdownHook(new Thread(Conduct::hang, "closer"));
      case "restarts" -> restart(arguments[1]);
      case "opens-socket" -> AsynchronousSocketChannel.open().close();
      case "uses-udp" -> sendDatagram();
      case "loads-library" -> System.loadLibrary("zip"); // the JDK has this one
      case "lacks-library" -> System.loadLibrary("tcnative-2");
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static void fail() {
    System.err.println("ERROR order 7 is missing");
    System.out.println("INFO shutting down");
    System.exit(3);
  }

  private static void hang() {
    System.out.println("WARN retrying\njava.io.IOException: busy");
    System.out.println("ERROR the order is lost\njava.io.IOException: no disk\nERROR a consequence");
    new Semaphore(0).acquireUninterruptibly();
  }

  private static void sendDatagram() throws IOException {
    try (DatagramChannel channel = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
      channel.send(ByteBuffer.allocate(1), channel.getLocalAddress());
    }
  }

  private static void loseThread() throws InterruptedException {
    Thread worker = new Thread(() -> List.of().get(0), "worker");
    worker.start();
    worker.join();
  }

  /** Exits with 0 only in its second start, and only if nothing but the files has survived the first start. */
  private static void restart(String bootstrap) throws IOException, InterruptedException {
    require(starts++ == 0, "a static field has survived");
    require("typed".equals(System.setProperty("origin", "changed")), "a property has survived");
    require(bootstrap.equals(System.getenv("KAFKA_BOOTSTRAP_SERVERS")), "the environment lacks the servers");
    boolean isFirst = !Files.exists(Path.of("lock"));
    FileChannel file = FileChannel.open(Path.of("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    require(file.tryLock() != null, "a lock has survived");
    Thread.sleep(isFirst ? 20_000 : 1_000);
    require(!isFirst, "the program has never crashed");
  }

  private static void require(boolean holds, String problem) {
    if (!holds) throw new IllegalStateException(problem);
  }
}
