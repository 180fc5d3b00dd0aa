package fencepost.network;

import static fencepost.scheduler.Nanos.MILLISECOND;
import static fencepost.scheduler.Nanos.SECOND;

import fencepost.scheduler.Event;
import fencepost.scheduler.Scheduler;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * What the peer has not acknowledged: the segments in flight, and the data that waits for the peer's window.
 * Retransmissions and window probes follow the defaults of Linux 6.5 (ip-sysctl.rst). There is no congestion window.
 */
final class SendQueue {
  private static final long LEAST_TIMEOUT = 204 * MILLISECOND; // TCP_RTO_MIN and one tick
  private static final long LONGEST_TIMEOUT = 120 * SECOND; // TCP_RTO_MAX
  private static final int LOSS_PROBES = 1; // RFC 8985: one retransmission comes before the back-off begins
  private static final int RETRIES = 15; // tcp_retries2
  private static final int ORPHAN_RETRIES = 8; // tcp_orphan_retries, for a closed socket
  private static final int SYN_RETRIES = 6; // tcp_syn_retries
  private static final int LINEAR_SYN_TIMEOUTS = 4; // tcp_syn_linear_timeouts

  private final Endpoint endpoint;
  private final Scheduler scheduler;
  private final Deque<Packet> segments = new ArrayDeque<>();
  private final Deque<ByteBuffer> unsent = new ArrayDeque<>();
  private boolean isFinUnsent;
  private boolean isHeld;
  private long nextSequence;
  private long bytes; // unsent or in flight
  private long sentBytes; // since the start of the connection
  private long windowEnd;
  private int probes; // since the window closed
  private int unansweredProbes;
  private int timeouts; // since the last progress
  private Event timer;

  SendQueue(Endpoint endpoint, Scheduler scheduler) {
    this.endpoint = endpoint;
    this.scheduler = scheduler;
  }

  boolean isEmpty() {
    return segments.isEmpty() && unsent.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  boolean isHeld() {
    return isHeld;
  }

  /** New data waits for this time, which is shorter than any timeout. */
  void hold(long duration, Runnable atRelease) {
    isHeld = true;
    scheduler.after(duration, () -> {
      isHeld = false;
      atRelease.run();
      sendWithinWindow();
    });
  }

  void addSyn() {
    send(Packet.Kind.SYN, Packet.NO_DATA);
  }

  void addData(byte[] data) {
    boolean wasEmpty = isEmpty();
    unsent.add(ByteBuffer.wrap(data));
    bytes += data.length;
    sendWithinWindow();
    if (wasEmpty && segments.isEmpty()) restartTimer(); // for the first probe
  }

  void addFin() {
    isFinUnsent = true;
    sendWithinWindow();
  }

  /** Takes the acknowledgement and the window from a packet of the peer. */
  void acknowledge(Packet packet) {
    long count = packet.acknowledged();
    unansweredProbes = 0;
    windowEnd = Math.max(windowEnd, packet.windowEnd());
    if (!segments.isEmpty() && segments.peek().sequence() < count) {
      while (!segments.isEmpty() && segments.peek().sequence() < count) bytes -= segments.remove().data().length;
      if (timeouts > 0) segments.forEach(endpoint::transmit);
      timeouts = 0;
      restartTimer();
    }
    sendWithinWindow();
  }

  void retransmitOldest() {
    endpoint.transmit(segments.element());
  }

  void clear() {
    segments.clear();
    unsent.clear();
    isFinUnsent = false;
    bytes = 0;
    scheduler.cancel(timer);
  }

  private void sendWithinWindow() {
    while (!isHeld && !unsent.isEmpty() && sentBytes < windowEnd) {
      ByteBuffer oldest = unsent.peek();
      byte[] data = new byte[(int) Math.min(oldest.remaining(), windowEnd - sentBytes)];
      oldest.get(data);
      if (!oldest.hasRemaining()) unsent.remove();
      sentBytes += data.length;
      send(Packet.Kind.DATA, data);
    }
    if (isFinUnsent && unsent.isEmpty()) {
      isFinUnsent = false;
      send(Packet.Kind.FIN, Packet.NO_DATA);
    }
  }

  private void send(Packet.Kind kind, byte[] data) {
    Packet segment = Packet.of(endpoint.local, endpoint.remote, kind, nextSequence++, data);
    segments.add(segment);
    probes = 0;
    // During the back-off, only the oldest segment is sent.
    if (timeouts <= LOSS_PROBES) endpoint.transmit(segment);
    if (segments.size() == 1) restartTimer();
  }

  private int backOffs() {
    if (segments.isEmpty()) return Math.min(probes, RETRIES);
    return Math.max(timeouts - (endpoint.isEstablished() ? LOSS_PROBES : LINEAR_SYN_TIMEOUTS), 0);
  }

  private int mostBackOffs() {
    if (!endpoint.isEstablished()) return SYN_RETRIES;
    return endpoint.isClosed() ? ORPHAN_RETRIES : RETRIES;
  }

  private void restartTimer() {
    scheduler.cancel(timer);
    if (isEmpty()) return;
    long first = endpoint.isEstablished() ? LEAST_TIMEOUT + endpoint.roundTrip() : SECOND;
    timer = scheduler.after(Math.min(Math.min(first, LONGEST_TIMEOUT) << backOffs(), LONGEST_TIMEOUT), this::expire);
  }

  private void expire() {
    // An open socket probes for ever, as long as the peer answers.
    boolean awaitsWindow = segments.isEmpty();
    if ((awaitsWindow && !endpoint.isClosed() ? unansweredProbes : backOffs()) >= mostBackOffs()) {
      endpoint.fail("Connection timed out");
      return;
    }
    if (awaitsWindow) {
      probes++;
      unansweredProbes++;
      endpoint.sendControl(Packet.Kind.PROBE);
    } else {
      timeouts++;
      retransmitOldest();
    }
    restartTimer();
  }
}
