package fencepost.network;

import fencepost.scheduler.Baton;
import fencepost.scheduler.ChannelCall;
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
  private Socket socket; // null before the first use
  private SocketOptions options = new SocketOptions();
  private Endpoint endpoint; // null before connect
  private boolean wasConnected;
  private boolean isInputShutDown;
  private boolean isOutputShutDown;

  VirtualSocketChannel(SelectorProvider provider, ChannelOwner owner) {
    super(provider);
    this.owner = owner;
    owner.opened(this);
  }

  ChannelOwner owner() {
    return owner;
  }

  void attach(Endpoint attached) {
    endpoint = attached;
    options = attached.options;
    wasConnected = attached.isEstablished();
    attached.onChange(readiness::changed);
  }

  @Override
  public Readiness readiness() {
    return readiness;
  }

  @Override
  public boolean connect(SocketAddress address) throws IOException {
    beginToConnect((InetSocketAddress) address);
    return finishConnect();
  }

  void beginToConnect(InetSocketAddress remote) throws IOException {
    requireOpen();
    if (endpoint != null) throw new AlreadyConnectedException();
    if (remote.isUnresolved()) throw new UnresolvedAddressException();
    if (isBlocking()) ChannelCall.refuseIfInterrupted(this);
    attach(owner.host().connect(remote, options));
  }

  @Override
  public boolean finishConnect() throws IOException {
    if (endpoint == null) throw new NoConnectionPendingException();
    requireOpen();
    if (isBlocking() && !wasConnected) readiness.await(this, SelectionKey.OP_CONNECT);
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
    if (isBlocking()) readiness.await(this, SelectionKey.OP_READ);
    return isInputShutDown ? -1 : endpoint.read(Arrays.copyOfRange(targets, offset, offset + length));
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    return (int) write(new ByteBuffer[] {source});
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    requireConnected();
    if (isBlocking()) ChannelCall.refuseIfInterrupted(this);
    ByteBuffer[] chosen = Arrays.copyOfRange(sources, offset, offset + length);
    long total = writeWhatFits(chosen);
    while (isBlocking() && remaining(chosen) > 0) {
      readiness.await(this, SelectionKey.OP_WRITE);
      total += writeWhatFits(chosen);
    }
    if (total == 0) Baton.task().notePoll();
    return total;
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
    isOutputShutDown = true;
    endpoint.shutdownOutput();
    readiness.changed();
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
    if (address == null || ((InetSocketAddress) address).getPort() == 0) return this; // a host has one address
    throw Failure.ofCaller("bound a client's socket to a port, which is not simulated");
  }

  @Override
  public <T> SocketChannel setOption(SocketOption<T> option, T value) {
    options.set(option, value);
    readiness.changed(); // the send buffer may have grown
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
    if (socket == null) socket = SocketView.of(this);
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

  int available() {
    return isInputShutDown || endpoint == null ? 0 : endpoint.unreadBytes();
  }

  boolean isInputShutDown() {
    return isInputShutDown;
  }

  boolean isOutputShutDown() {
    return isOutputShutDown;
  }

  private int writeWhatFits(ByteBuffer[] sources) throws IOException {
    byte[] data = new byte[(int) Math.min(remaining(sources), endpoint.sendRoom())];
    int filled = 0;
    for (ByteBuffer source : sources) {
      int count = Math.min(source.remaining(), data.length - filled);
      source.get(data, filled, count);
      filled += count;
    }
    endpoint.write(data);
    return filled;
  }

  private static long remaining(ByteBuffer[] buffers) {
    long sum = 0;
    for (ByteBuffer buffer : buffers) sum += buffer.remaining();
    return sum;
  }

  private int readyOps() {
    if (!isOpen()) return validOps(); // ends a blocking call
    if (endpoint == null) return 0;
    if (!wasConnected) return endpoint.isEstablished() || endpoint.isReadable() ? SelectionKey.OP_CONNECT : 0;
    int write = endpoint.isWritable() ? SelectionKey.OP_WRITE : 0;
    return write | (isInputShutDown || endpoint.isReadable() ? SelectionKey.OP_READ : 0);
  }

  private void requireOpen() throws ClosedChannelException {
    if (!isOpen()) throw new ClosedChannelException();
  }

  private void requireConnected() throws ClosedChannelException {
    requireOpen();
    if (!wasConnected) throw new NotYetConnectedException();
  }
}
