package fencepost.network;

import static java.nio.channels.SelectionKey.OP_ACCEPT;
import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import fencepost.scheduler.Baton;
import fencepost.scheduler.ChannelCall;
import fencepost.scheduler.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.IllegalBlockingModeException;
import java.nio.channels.NetworkChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.Set;
import sun.net.PlatformSocketImpl;

/** Runs a java.net.Socket or a ServerSocket on a virtual channel. */
public final class VirtualSocketImpl extends SocketImpl implements PlatformSocketImpl {
  private final boolean isServer;
  private final boolean isView; // of a program's channel, which an interrupt closes; a plain socket ignores interrupts
  private VirtualSocketChannel client;
  private VirtualServerChannel server;
  private OutsideSocket outside; // null unless the socket is real; `client` then keeps only the options
  private int timeoutMillis;

  public VirtualSocketImpl(boolean isServer) {
    this.isServer = isServer;
    isView = false;
  }

  VirtualSocketImpl(NetworkChannel viewed) {
    isServer = viewed instanceof VirtualServerChannel;
    isView = true;
    if (isServer) {
      server = (VirtualServerChannel) viewed;
    } else {
      client = (VirtualSocketChannel) viewed;
    }
  }

  @Override
  protected void create(boolean isStream) throws IOException {
    if (!isStream) throw Failure.ofCaller("opened a UDP socket, which is not simulated");
    if (channel() != null) return;
    if (isServer) {
      server = (VirtualServerChannel) SelectorProvider.provider().openServerSocketChannel().configureBlocking(false);
    } else {
      client = (VirtualSocketChannel) SelectorProvider.provider().openSocketChannel().configureBlocking(false);
    }
  }

  @Override
  protected void connect(String host, int remotePort) throws IOException {
    connect(new InetSocketAddress(host, remotePort), 0);
  }

  @Override
  protected void connect(InetAddress host, int remotePort) throws IOException {
    connect(new InetSocketAddress(host, remotePort), 0);
  }

  @Override
  protected void connect(SocketAddress target, int millis) throws IOException {
    InetSocketAddress remote = (InetSocketAddress) target;
    if (remote.isUnresolved()) throw new UnknownHostException(remote.getHostName());
    address = remote.getAddress();
    port = remote.getPort();
    if (!isView && client.owner().host().leadsOutside(remote)) {
      outside = new OutsideSocket(client.owner(), remote);
      localport = client.owner().host().nextLocalAddress().getPort();
      return;
    }
    try {
      client.beginToConnect(remote);
      await(client.readiness(), OP_CONNECT, millis, "Connect");
      client.finishConnect();
    } catch (ConnectException error) {
      // The user may expect a real server there, such as a database.
      String cure = address.isLoopbackAddress() ? "; for a real server, list " + port + " as an outside port" : "";
      throw new ConnectException(error.getMessage() + " (a play reaches only its own servers, and none answers at "
          + remote.getHostString() + ":" + port + ")" + cure);
    } finally {
      if (!client.isConnected()) client.close();
    }
    localport = client.getLocalAddress().getPort();
  }

  @Override
  protected void bind(InetAddress host, int localPort) throws IOException {
    channel().bind(new InetSocketAddress(host, localPort));
    if (!isServer) return;
    address = host;
    localport = server.getLocalAddress().getPort();
  }

  @Override
  protected void listen(int backlog) {}

  @Override
  protected void accept(SocketImpl target) throws IOException {
    VirtualSocketImpl accepted = (VirtualSocketImpl) target;
    accepted.client = acceptChannel();
    accepted.client.configureBlocking(false);
    accepted.address = accepted.client.getRemoteAddress().getAddress();
    accepted.port = accepted.client.getRemoteAddress().getPort();
    accepted.localport = localport;
  }

  VirtualSocketChannel acceptChannel() throws IOException {
    await(server.readiness(), OP_ACCEPT, timeoutMillis, "Accept");
    return server.accept();
  }

  @Override
  protected InputStream getInputStream() {
    return new Input();
  }

  @Override
  protected OutputStream getOutputStream() {
    return new Output();
  }

  @Override
  protected int available() throws IOException {
    requireOpen();
    int count = outside == null ? client.available() : outside.available();
    if (outside == null || count == 0) Baton.task().notePoll();
    return count;
  }

  @Override
  protected void close() throws IOException {
    if (outside != null) outside.close();
    if (channel() != null) channel().close();
  }

  @Override
  protected void shutdownInput() throws IOException {
    if (outside == null) client.shutdownInput();
    if (outside != null) outside.shutDownInput();
  }

  @Override
  protected void shutdownOutput() throws IOException {
    if (outside == null) client.shutdownOutput();
    if (outside != null) outside.shutDownOutput();
  }

  @Override
  protected void sendUrgentData(int data) {
    throw Failure.ofCaller("sent urgent data over TCP, which is not simulated");
  }

  @Override
  protected boolean supportsUrgentData() {
    return true; // so that the attempt is explained
  }

  @Override
  protected Set<SocketOption<?>> supportedOptions() {
    return new SocketOptions().supported();
  }

  @Override
  protected <T> void setOption(SocketOption<T> option, T value) throws IOException {
    channel().setOption(option, value);
  }

  @Override
  protected <T> T getOption(SocketOption<T> option) throws IOException {
    return channel().getOption(option);
  }

  @Override
  public void setOption(int id, Object value) throws SocketException {
    if (id == SO_TIMEOUT) {
      timeoutMillis = (Integer) value;
    } else if (id != SO_OOBINLINE) {
      setConverted(optionOf(id), id == SO_LINGER && value instanceof Boolean ? -1 : value);
    }
  }

  @Override
  public Object getOption(int id) throws SocketException {
    try {
      return switch (id) {
        case SO_TIMEOUT -> timeoutMillis;
        case SO_OOBINLINE -> false;
        case SO_BINDADDR -> {
          InetSocketAddress local = (InetSocketAddress) channel().getLocalAddress();
          yield (local == null ? new InetSocketAddress(0) : local).getAddress();
        }
        default -> getOption(optionOf(id));
      };
    } catch (IOException error) {
      throw new SocketException(error.getMessage());
    }
  }

  private <T> void setConverted(SocketOption<T> option, Object value) throws SocketException {
    try {
      setOption(option, option.type().cast(value));
    } catch (IOException error) {
      throw new SocketException(error.getMessage());
    }
  }

  private static SocketOption<?> optionOf(int id) throws SocketException {
    return switch (id) {
      case TCP_NODELAY -> StandardSocketOptions.TCP_NODELAY;
      case SO_REUSEADDR -> StandardSocketOptions.SO_REUSEADDR;
      case SO_KEEPALIVE -> StandardSocketOptions.SO_KEEPALIVE;
      case SO_LINGER -> StandardSocketOptions.SO_LINGER;
      case SO_SNDBUF -> StandardSocketOptions.SO_SNDBUF;
      case SO_RCVBUF -> StandardSocketOptions.SO_RCVBUF;
      case IP_TOS -> StandardSocketOptions.IP_TOS;
      default -> throw new SocketException("Unknown option " + id);
    };
  }

  private NetworkChannel channel() {
    return isServer ? server : client;
  }

  private void requireOpen() throws SocketException {
    if (!channel().isOpen()) throw new SocketException("Socket closed");
  }

  private void await(Readiness readiness, int op, int millis, String action) throws IOException {
    requireOpen();
    if (isView) {
      if (!(isServer ? server : client).isBlocking()) throw new IllegalBlockingModeException();
      ChannelCall.run(channel(), () -> readiness.await(op, millis));
    } else {
      readiness.await(op, millis);
    }
    requireOpen();
    if ((readiness.ops() & op) == 0) throw new SocketTimeoutException(action + " timed out");
  }

  private final class Input extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, bytes.length);
      if (length == 0) return 0;
      if (outside != null) return outside.read(bytes, offset, length, timeoutMillis);
      await(client.readiness(), OP_READ, timeoutMillis, "Read");
      return client.read(ByteBuffer.wrap(bytes, offset, length));
    }

    @Override
    public int available() throws IOException {
      return VirtualSocketImpl.this.available();
    }

    @Override
    public void close() throws IOException {
      VirtualSocketImpl.this.close();
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (outside != null) {
        outside.write(bytes, offset, length);
        return;
      }
      ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
      while (rest.hasRemaining()) {
        await(client.readiness(), OP_WRITE, 0, "Write");
        client.write(rest);
      }
    }

    @Override
    public void close() throws IOException {
      VirtualSocketImpl.this.close();
    }
  }
}
