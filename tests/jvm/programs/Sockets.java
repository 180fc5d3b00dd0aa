package programs;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * Without arguments, an echo server. With the server's address, a client that connects, waits for the end of its
 * input, sends one byte and awaits the answer. Each line of output is a time in milliseconds and an event.
 */
public final class Sockets {
  private static final int PORT = 7;

  private Sockets() {}

  public static void main(String[] arguments) {
    try {
      if (arguments.length == 0) {
        serve();
      } else {
        ask(arguments[0]);
      }
    } catch (IOException error) {
      report(error.getMessage());
    }
  }

  private static void ask(String server) throws IOException {
    SocketChannel channel = SocketChannel.open(new InetSocketAddress(server, PORT));
    report("connected");
    System.in.readAllBytes();
    channel.write(ByteBuffer.allocate(1));
    report(channel.read(ByteBuffer.allocate(1)) < 0 ? "closed" : "answered");
  }

  private static void serve() throws IOException {
    Selector selector = Selector.open();
    ServerSocketChannel listener = ServerSocketChannel.open().bind(new InetSocketAddress(PORT));
    listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    while (true) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.isAcceptable()) {
          listener.accept().configureBlocking(false).register(selector, SelectionKey.OP_READ);
        } else {
          echo((SocketChannel) key.channel());
        }
      }
      selector.selectedKeys().clear();
    }
  }

  private static void echo(SocketChannel channel) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    int count = channel.read(buffer);
    if (count < 0) {
      channel.close();
      return;
    }
    report("received");
    channel.write(buffer.flip());
  }

  private static void report(String event) {
    System.out.println(System.currentTimeMillis() + " " + event);
  }
}
