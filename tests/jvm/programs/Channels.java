package programs;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Small programs about the channels of one process. The first argument chooses one. */
public final class Channels {
  interface Call<T> {
    void run(T channel) throws Exception;
  }

  private Channels() {}

  public static void main(String[] arguments) throws Exception {
    switch (arguments[0]) {
      case "blocked" -> interruptBlockedCalls(arguments[1]);
      case "flagged" -> callWithInterrupt();
      case "select" -> select();
      case "linger" -> closeWithoutLingering();
      case "hung" -> interrupt(file(), file -> file.force(true));
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static ServerSocketChannel listener() throws IOException {
    return ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static SocketChannel connected() throws IOException {
    return SocketChannel.open(listener().getLocalAddress());
  }

  private static FileChannel file() throws IOException {
    return FileChannel.open(Path.of("a/file"), CREATE, READ, WRITE);
  }

  private static void interruptBlockedCalls(String silentHost) throws Exception {
    interrupt(listener(), ServerSocketChannel::accept);
    interrupt(SocketChannel.open(), socket -> socket.connect(new InetSocketAddress(silentHost, 7)));
    interrupt(connected(), socket -> socket.read(ByteBuffer.allocate(1)));
    interrupt(connected(), socket -> socket.write(ByteBuffer.allocate(8 << 20)));
    SocketChannel socket = connected();
    Thread reader = Threads.start(() -> report(socket, each -> each.read(ByteBuffer.allocate(1))));
    reader.join(100);
    socket.close();
  }

  private static void callWithInterrupt() throws Exception {
    interruptFirst(connected(), socket -> socket.write(ByteBuffer.allocate(1)));
    interruptFirst(file(), file -> file.force(true));
    interruptFirst(file(), file -> file.write(ByteBuffer.allocate(1)));
    interruptFirst(file(), file -> file.read(ByteBuffer.allocate(1)));
    interruptFirst(file(), file -> file.truncate(0));
    interruptFirst(file(), FileChannel::size);
    interruptFirst(connected(), socket -> {
      socket.configureBlocking(false);
      socket.write(ByteBuffer.allocate(1));
      Files.writeString(Path.of("a/stream"), "uninterruptible");
    });
  }

  private static void select() throws Exception {
    ServerSocketChannel listener = listener();
    SocketChannel socket = SocketChannel.open(listener.getLocalAddress());
    Selector selector = Selector.open();
    SelectionKey key = socket.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
    System.out.println(selector.select() + " " + selector.select());
    selector.selectedKeys().clear();
    key.interestOps(0);
    Thread thread = Threads.start(() -> System.out.println(selector.select() + " " + selector.select()));
    thread.join(100);
    key.interestOps(SelectionKey.OP_READ);
    listener.accept().write(ByteBuffer.allocate(1));
    thread.join(100);
    System.out.println(thread.isAlive());
    selector.wakeup();
  }

  private static void closeWithoutLingering() throws IOException {
    ServerSocketChannel listener = listener();
    SocketChannel socket = SocketChannel.open(listener.getLocalAddress());
    SocketChannel peer = listener.accept();
    peer.socket().setSoLinger(true, 0);
    peer.close();
    report(socket, each -> each.read(ByteBuffer.allocate(1)));
  }

  private static <T extends Channel> void interrupt(T channel, Call<T> call) throws InterruptedException {
    Thread thread = Threads.start(() -> report(channel, call));
    thread.join(100);
    thread.interrupt();
    thread.join();
  }

  private static <T extends Channel> void interruptFirst(T channel, Call<T> call) throws InterruptedException {
    Thread thread = new Thread(() -> report(channel, call));
    thread.interrupt();
    thread.start();
    thread.join();
  }

  private static <T extends Channel> void report(T channel, Call<T> call) {
    String result = "returned";
    try {
      call.run(channel);
    } catch (Exception error) {
      result = error.getClass().getSimpleName();
    }
    result += channel.isOpen() ? " open" : " closed";
    System.out.println(result + (Thread.interrupted() ? " interrupted" : ""));
  }
}
