package fencepost.network;

import java.net.InetSocketAddress;

/**
 * A TCP segment. Sequence numbers count segments instead of bytes, and one write is one segment if the window allows.
 *
 * @param sequence the number of a SYN, DATA or FIN, counted from 0
 * @param acknowledged how many segments the sender has received in order
 * @param windowEnd how many bytes the sender is willing to receive, counted from the start of the connection
 */
record Packet(
    InetSocketAddress from, InetSocketAddress to, Kind kind, long sequence, long acknowledged, long windowEnd,
    byte[] data) {
  /** A PROBE asks a peer whose window is closed for an ACK. */
  enum Kind { SYN, DATA, FIN, ACK, PROBE, RESET }

  static final byte[] NO_DATA = {};

  /** Returns a packet that acknowledges nothing yet. */
  static Packet of(InetSocketAddress from, InetSocketAddress to, Kind kind, long sequence, byte[] data) {
    return new Packet(from, to, kind, sequence, 0, 0, data);
  }

  Packet acknowledging(long count, long newWindowEnd) {
    return new Packet(from, to, kind, sequence, count, newWindowEnd, data);
  }

  boolean opensConnection() {
    return kind == Kind.SYN && acknowledged == 0;
  }

  boolean hasSequence() {
    return kind == Kind.SYN || kind == Kind.DATA || kind == Kind.FIN;
  }
}
