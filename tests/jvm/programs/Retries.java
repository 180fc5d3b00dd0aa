package programs;

import java.io.DataInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * "serve MODE" answers each request with its id and a number. The number stays 0, unless the mode is "count". In the
 * mode "store", the server also writes each request to its disk.
 *
 * <p>"ask SERVER PAUSE_MS" and "connect SERVER" repeat for a minute, and print how many rounds they have made.
 */
public final class Retries {
  private static final int PORT = 7;
  private static final long MINUTE = 60_000;
  private static final int MOST_ROUNDS = 8_000;

  private Retries() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    switch (arguments[0]) {
      case "serve" -> serve(arguments[1]);
      case "ask" -> ask(arguments[1], Long.parseLong(arguments[2]));
      default -> connect(arguments[1]);
    }
  }

  private static void serve(String mode) throws IOException {
    try (ServerSocket listener = new ServerSocket(PORT);
        Socket socket = listener.accept();
        FileOutputStream disk = new FileOutputStream("a/requests")) {
      DataInputStream requests = new DataInputStream(socket.getInputStream());
      while (true) {
        int id = requests.readInt();
        if (mode.equals("store")) disk.write(id);
        long number = mode.equals("count") ? id : 0;
        socket.getOutputStream().write(ByteBuffer.allocate(12).putInt(id).putLong(number).array());
      }
    }
  }

  private static void ask(String server, long pause) throws IOException, InterruptedException {
    try (Socket socket = new Socket(server, PORT)) {
      int rounds = 0;
      for (long end = System.currentTimeMillis() + MINUTE; goesOn(rounds, end); rounds++) {
        socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(rounds).array());
        socket.getInputStream().readNBytes(12);
        if (pause > 0) Thread.sleep(pause);
      }
      System.out.println(rounds);
    }
  }

  private static void connect(String server) throws IOException {
    int rounds = 0;
    for (long end = System.currentTimeMillis() + MINUTE; goesOn(rounds, end); ) {
      try {
        new Socket(server, PORT).close();
      } catch (ConnectException refused) {
        rounds++;
      }
    }
    System.out.println(rounds);
  }

  private static boolean goesOn(int rounds, long end) {
    return rounds < MOST_ROUNDS && System.currentTimeMillis() < end;
  }
}
