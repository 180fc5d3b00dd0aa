package fencepost.network;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** One end of a TCP connection, as the kernel keeps it. It learns of the other end only through packets. */
public final class Endpoint {
  final InetSocketAddress local;
  final InetSocketAddress remote;
  final SocketOptions options;

  private final Host host;
  private final SendQueue unacknowledged;
  private final Queue<ByteBuffer> unread = new ArrayDeque<>();
  private Runnable observer = () -> {};
  private RetryLoop attempts; // these two are null unless this is the end of a server's client
  private RetryLoop requests;
  private RequestWatches.Connection watched; // null unless this is the end of a program's connection to a server
  private long received; // segments, in order
  private long receivedBytes;
  private long readBytes;
  private long windowEnd; // as last told to the peer
  private boolean isEstablished;
  private boolean hasSentFin;
  private boolean hasReceivedFin;
  private boolean isClosed;
  private String error;

  Endpoint(Host host, InetSocketAddress local, InetSocketAddress remote, SocketOptions options) {
    this.host = host;
    this.options = options;
    this.local = local;
    this.remote = remote;
    unacknowledged = new SendQueue(this, host.network.scheduler);
  }

  /** The action runs when the connection is established, has something new to read, becomes writable, or fails. */
  public void onChange(Runnable action) {
    observer = action;
  }

  /** Stays true after a later failure. */
  public boolean isEstablished() {
    return isEstablished;
  }

  /** Whether read has data, the end of the stream or an error. */
  public boolean isReadable() {
    return !unread.isEmpty() || hasReceivedFin || error != null;
  }

  /** Takes all of the data. A program's socket must stay within sendRoom. */
  public void write(byte[] data) throws IOException {
    if (watched != null && error == null) watched.beforeWrite(data);
    throwIfFailed();
    if (hasSentFin) throw new SocketException("Broken pipe");
    if (data.length == 0) return;
    if (requests != null) host.calls++;
    host.network.scheduler.fingerprint().add(data);
    long hold = requests == null || unacknowledged.isHeld() ? 0 : requests.holdOf(data);
    if (hold > 0) unacknowledged.hold(hold, requests::noteSent);
    unacknowledged.addData(data);
  }

  /** Returns the number of bytes, which may be 0, or -1 at the end of the stream. */
  public int read(ByteBuffer... targets) throws IOException {
    if (unread.isEmpty() && hasReceivedFin) return -1;
    if (unread.isEmpty()) throwIfFailed();
    int total = 0;
    for (ByteBuffer target : targets) {
      while (target.hasRemaining() && !unread.isEmpty()) {
        ByteBuffer oldest = unread.peek();
        int count = Math.min(oldest.remaining(), target.remaining());
        target.put(oldest.array(), oldest.position(), count);
        oldest.position(oldest.position() + count);
        if (!oldest.hasRemaining()) unread.remove();
        total += count;
      }
    }
    readBytes += total;
    if (total > 0) announceLargerWindow();
    return total;
  }

  /** The host goes on delivering what was written, unless data is unread (RFC 2525, 2.17) or SO_LINGER is 0. */
  public void close() {
    isClosed = true;
    observer = () -> {};
    if (!isEstablished || hasSentFin && unacknowledged.isEmpty()) {
      fail("Socket closed");
    } else if (unread.isEmpty() && !options.resetsAtClose()) {
      shutdownOutput();
    } else {
      abort();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  int unreadBytes() {
    return (int) (receivedBytes - readBytes);
  }

  int sendRoom() {
    return (int) Math.max(options.sendBuffer() - unacknowledged.bytes(), 0);
  }

  /** As in Linux's tcp_poll, a third of the buffer must be free, unless a write would fail. */
  boolean isWritable() {
    return error != null || hasSentFin || sendRoom() >= unacknowledged.bytes() / 2;
  }

  void throwIfFailed() throws IOException {
    if (error != null) throw isEstablished ? new SocketException(error) : new ConnectException(error);
  }

  void sendSyn() {
    unacknowledged.addSyn();
  }

  /** The first loop is shared by all attempts to reach this server. */
  void connectWatched(RetryLoop ofAttempts, RetryLoop ofRequests) {
    attempts = ofAttempts;
    requests = ofRequests;
    if (host.isOfProgram) watched = host.network.requestWatches().connection(host.address(), remote.getAddress());
    long hold = attempts.holdOf(Packet.NO_DATA);
    if (hold == 0) {
      sendSyn();
      return;
    }
    host.network.scheduler.after(hold, () -> {
      attempts.noteSent();
      if (error == null) sendSyn();
    });
  }

  void answerSyn() {
    received = 1;
    sendSyn();
  }

  void shutdownOutput() {
    if (!hasSentFin && error == null) unacknowledged.addFin();
    hasSentFin = true;
  }

  /** A reset is never repeated. If a cut drops it, the peer's next segment provokes another one. */
  void abort() {
    if (error == null) sendControl(Packet.Kind.RESET);
    fail("Socket closed");
  }

  void fail(String message) {
    error = message;
    unacknowledged.clear();
    host.forget(this);
    observer.run();
  }

  long roundTrip() {
    Link out = host.network.link(local.getAddress(), remote.getAddress());
    Link back = host.network.link(remote.getAddress(), local.getAddress());
    return out.longestDelay() + back.longestDelay();
  }

  void transmit(Packet segment) {
    windowEnd = Math.max(windowEnd, readBytes + options.receiveWindow());
    host.send(segment.acknowledging(received, windowEnd));
  }

  void sendControl(Packet.Kind kind) {
    transmit(Packet.of(local, remote, kind, 0, Packet.NO_DATA));
  }

  void receive(Packet packet) {
    if (attempts != null && !isEstablished) attempts.noteOutcome(packet.kind() != Packet.Kind.RESET);
    if (packet.kind() == Packet.Kind.RESET) {
      fail(isEstablished ? "Connection reset" : "Connection refused");
    } else if (packet.opensConnection()) {
      if (!isEstablished) unacknowledged.retransmitOldest(); // the answer to the first SYN was lost
    } else if (isClosed && packet.kind() == Packet.Kind.DATA && packet.sequence() >= received) {
      abort();
    } else {
      receiveInConnection(packet);
    }
  }

  private void receiveInConnection(Packet packet) {
    boolean isNext = packet.hasSequence() && packet.sequence() == received;
    boolean hasChanged = isNext || !isEstablished;
    boolean wasWritable = isWritable();
    isEstablished = true;
    if (isNext) {
      received++;
      receivedBytes += packet.data().length;
      if (packet.kind() == Packet.Kind.DATA) unread.add(ByteBuffer.wrap(packet.data()));
      if (packet.kind() == Packet.Kind.DATA && requests != null) requests.noteAnswer(packet.data());
      if (packet.kind() == Packet.Kind.DATA && watched != null) watched.noteReceived(packet.data());
      if (packet.kind() == Packet.Kind.FIN) hasReceivedFin = true;
    }
    unacknowledged.acknowledge(packet);
    if (packet.kind() != Packet.Kind.ACK) sendControl(Packet.Kind.ACK);
    if (isClosed && unacknowledged.isEmpty()) host.forget(this);
    if (hasChanged || !wasWritable && isWritable()) observer.run();
  }

  /** As in Linux's tcp_cleanup_rbuf, a read sends an ACK only if it at least doubles a small window. */
  private void announceLargerWindow() {
    long known = windowEnd - receivedBytes;
    long possible = readBytes + options.receiveWindow() - receivedBytes;
    if (error == null && !hasReceivedFin && possible > 0 && possible >= 2 * known) sendControl(Packet.Kind.ACK);
  }
}
