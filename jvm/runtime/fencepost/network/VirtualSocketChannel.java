package fencepost.network;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Failure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NoConnectionPendingException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.spi.SelectorProvider;
import java.util.Arrays;
import java.util.Set;

/** Presents an Endpoint as a SocketChannel. */
final class VirtualSocketChannel extends SocketChannel implements Readiness.Source {
  private final ChannelOwner owner;
  private final Readiness readiness = new Readiness(this::readyOps);
  private final SocketOptions options = new SocketOptions();
  private final Socket socket = new SocketView(this);
  private Endpoint endpoint; // null before connect
  private boolean wasConnected;
  private boolean isInputShutDown;

  VirtualSocketChannel(SelectorProvider provider, ChannelOwner owner) {
    super(provider);
    this.owner = owner;
    owner.opened(this);
  }

  void attach(Endpoint attached) {
    endpoint = attached;
    wasConnected = attached.isEstablished();
    attached.onChange(readiness::changed);
  }

  @Override
  public Readiness readiness() {
    return readiness;
  }

  @Override
  public boolean connect(SocketAddress address) throws IOException {
    InetSocketAddress remote = (InetSocketAddress) address;
    requireOpen();
    if (endpoint != null) throw new AlreadyConnectedException();
    if (remote.isUnresolved()) throw new UnresolvedAddressException();
    attach(owner.host().connect(remote));
    return finishConnect();
  }

  @Override
  public boolean finishConnect() throws IOException {
    if (endpoint == null) throw new NoConnectionPendingException();
    if (isBlocking() && !wasConnected) readiness.await(SelectionKey.OP_CONNECT);
    requireOpen();
    wasConnected = endpoint.isEstablished();
    if (!wasConnected && endpoint.isReadable()) {
      try {
        endpoint.throwIfFailed();
      } finally {
        close();
      }
    }
    return wasConnected;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    return (int) read(new ByteBuffer[] {target});
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
    requireConnected();
    Baton.task().notePoll();
    if (isBlocking()) readiness.await(SelectionKey.OP_READ);
    requireOpen();
    return isInputShutDown ? -1 : endpoint.read(Arrays.copyOfRange(targets, offset, offset + length));
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    return (int) write(new ByteBuffer[] {source});
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    requireConnected();
    int size = 0;
    for (int i = offset; i < offset + length; i++) size += sources[i].remaining();
    ByteBuffer data = ByteBuffer.allocate(size);
    for (int i = offset; i < offset + length; i++) data.put(sources[i]);
    endpoint.write(data.array());
    return size;
  }

  @Override
  public SocketChannel shutdownInput() throws IOException {
    requireConnected();
    isInputShutDown = true;
    readiness.changed();
    return this;
  }

  @Override
  public SocketChannel shutdownOutput() throws IOException {
    requireConnected();
    endpoint.shutdownOutput();
    return this;
  }

  @Override
  public boolean isConnected() {
    return wasConnected && isOpen();
  }

  @Override
  public boolean isConnectionPending() {
    return endpoint != null && !wasConnected && isOpen();
  }

  @Override
  public InetSocketAddress getLocalAddress() {
    return endpoint == null ? null : endpoint.local;
  }

  @Override
  public InetSocketAddress getRemoteAddress() {
    return endpoint == null ? null : endpoint.remote;
  }

  @Override
  public SocketChannel bind(SocketAddress address) {
    throw Failure.ofCaller("bound a client's socket, which is not simulated");
  }

  @Override
  public <T> SocketChannel setOption(SocketOption<T> option, T value) {
    options.set(option, value);
    return this;
  }

  @Override
  public <T> T getOption(SocketOption<T> option) {
    return options.get(option);
  }

  @Override
  public Set<SocketOption<?>> supportedOptions() {
    return options.supported();
  }

  @Override
  public Socket socket() {
    return socket;
  }

  @Override
  protected void implConfigureBlocking(boolean blocks) {}

  @Override
  protected void implCloseSelectableChannel() {
    owner.closed(this);
    if (endpoint != null) endpoint.close();
    readiness.changed();
  }

  private int readyOps() {
    if (!isOpen()) return validOps(); // ends a blocking call
    if (endpoint == null) return 0;
    if (!wasConnected) return endpoint.isEstablished() || endpoint.isReadable() ? SelectionKey.OP_CONNECT : 0;
    return SelectionKey.OP_WRITE | (isInputShutDown || endpoint.isReadable() ? SelectionKey.OP_READ : 0);
  }

  private void requireOpen() throws ClosedChannelException {
    if (!isOpen()) throw new ClosedChannelException();
  }

  private void requireConnected() throws ClosedChannelException {
    requireOpen();
    if (!wasConnected) throw new NotYetConnectedException();
  }
}
