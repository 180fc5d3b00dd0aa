package fencepost.network;

import java.net.InetSocketAddress;

/**
 * A TCP segment. Sequence numbers count segments instead of bytes, and one write is one segment.
 *
 * @param sequence the number of a SYN, DATA or FIN, counted from 0
 * @param acknowledged how many segments the sender has received in order
 */
record Packet(InetSocketAddress from, InetSocketAddress to, Kind kind, long sequence, long acknowledged, byte[] data) {
  enum Kind { SYN, DATA, FIN, ACK, RESET }

  static final byte[] NO_DATA = {};

  Packet acknowledging(long count) {
    return new Packet(from, to, kind, sequence, count, data);
  }

  boolean opensConnection() {
    return kind == Kind.SYN && acknowledged == 0;
  }
}
