package programs;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Random;

/**
 * Without arguments, a server that reads one connection only after the end of its input. With the server's address, a
 * client that fills the buffers, and then blocks to send the rest of a megabyte.
 */
public final class Buffers {
  private static final int PORT = 7;

  private Buffers() {}

  public static void main(String[] arguments) {
    byte[] data = new byte[1_000_000];
    new Random(1).nextBytes(data);
    try {
      if (arguments.length == 0) {
        receive(ByteBuffer.wrap(data));
      } else {
        send(arguments[0], ByteBuffer.wrap(data));
      }
    } catch (IOException error) {
      System.out.println(error.getMessage());
    }
  }

  private static void receive(ByteBuffer expected) throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open();
    listener.socket().setReceiveBufferSize(30_000);
    SocketChannel channel = listener.bind(new InetSocketAddress(PORT)).accept();
    System.in.readAllBytes();
    ByteBuffer received = ByteBuffer.allocate(2 * expected.remaining());
    int count = 0;
    while (count >= 0) count = channel.read(received.limit(received.position() + 7_000));
    System.out.println(received.flip().equals(expected));
  }

  private static void send(String server, ByteBuffer data) throws IOException {
    SocketChannel channel = SocketChannel.open(new InetSocketAddress(server, PORT));
    channel.setOption(StandardSocketOptions.SO_SNDBUF, 50_000).configureBlocking(false);
    try (Selector selector = Selector.open()) {
      channel.register(selector, SelectionKey.OP_WRITE);
      System.out.println(channel.write(data) + " " + channel.write(data));
      // The peer's window frees 30% of the buffer, which permits a write but is too little for the selector.
      System.out.println(selector.select(100) + " " + channel.write(data));
      System.out.println(selector.select());
    }
    channel.configureBlocking(true);
    System.out.println(channel.write(data));
    channel.close();
  }
}
