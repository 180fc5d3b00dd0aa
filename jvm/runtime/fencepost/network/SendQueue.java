package fencepost.network;

import static fencepost.scheduler.Nanos.MILLISECOND;
import static fencepost.scheduler.Nanos.SECOND;

import fencepost.scheduler.Event;
import fencepost.scheduler.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The segments that the peer has not acknowledged, and their retransmission with the defaults of Linux 6.5
 * (ip-sysctl.rst). There are no windows, so a write never blocks.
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
  private long nextSequence;
  private int timeouts; // since the last progress
  private Event timer;

  SendQueue(Endpoint endpoint, Scheduler scheduler) {
    this.endpoint = endpoint;
    this.scheduler = scheduler;
  }

  boolean isEmpty() {
    return segments.isEmpty();
  }

  void add(Packet.Kind kind, byte[] data) {
    Packet segment = new Packet(endpoint.local, endpoint.remote, kind, nextSequence++, 0, data);
    segments.add(segment);
    // During the back-off, only the oldest segment is sent.
    if (timeouts <= LOSS_PROBES) endpoint.transmit(segment);
    if (segments.size() == 1) restartTimer();
  }

  void acknowledge(long count) {
    if (segments.isEmpty() || segments.peek().sequence() >= count) return;
    while (!segments.isEmpty() && segments.peek().sequence() < count) segments.remove();
    if (timeouts > 0) segments.forEach(endpoint::transmit);
    timeouts = 0;
    restartTimer();
  }

  void retransmitOldest() {
    endpoint.transmit(segments.element());
  }

  void clear() {
    segments.clear();
    scheduler.cancel(timer);
  }

  private int backOffs() {
    return Math.max(timeouts - (endpoint.isEstablished() ? LOSS_PROBES : LINEAR_SYN_TIMEOUTS), 0);
  }

  private int mostBackOffs() {
    if (!endpoint.isEstablished()) return SYN_RETRIES;
    return endpoint.isClosed() ? ORPHAN_RETRIES : RETRIES;
  }

  private void restartTimer() {
    scheduler.cancel(timer);
    if (segments.isEmpty()) return;
    long first = endpoint.isEstablished() ? LEAST_TIMEOUT + endpoint.roundTrip() : SECOND;
    timer = scheduler.after(Math.min(Math.min(first, LONGEST_TIMEOUT) << backOffs(), LONGEST_TIMEOUT), this::expire);
  }

  private void expire() {
    if (backOffs() >= mostBackOffs()) {
      endpoint.fail("Connection timed out");
      return;
    }
    timeouts++;
    retransmitOldest();
    restartTimer();
  }
}
