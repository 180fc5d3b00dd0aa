package fencepost.scheduler;

import java.util.HexFormat;

/** A hash of a whole play: which thread ran at which time, and every byte that was sent. */
public final class Fingerprint {
  static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private long hash;

  Fingerprint() {}

  public void add(long value) {
    hash = Long.rotateLeft((hash ^ value) * GOLDEN_RATIO, 29);
  }

  public void add(byte[] bytes) {
    for (byte each : bytes) add(each);
  }

  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(hash);
  }
}
