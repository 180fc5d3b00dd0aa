package fencepost.network;

import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The options of a channel. A program can read back what it has set, but no option has an effect. */
final class SocketOptions {
  static final int BUFFER_BYTES = 1 << 17;

  private static final Map<SocketOption<?>, Object> DEFAULTS = Map.of(
      StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES,
      StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES,
      StandardSocketOptions.SO_KEEPALIVE, false,
      StandardSocketOptions.SO_REUSEADDR, false,
      StandardSocketOptions.SO_LINGER, -1,
      StandardSocketOptions.TCP_NODELAY, false);

  private final Map<SocketOption<?>, Object> values = new HashMap<>(DEFAULTS);

  <T> void set(SocketOption<T> option, T value) {
    values.put(option, value);
  }

  <T> T get(SocketOption<T> option) {
    return option.type().cast(values.get(option));
  }

  Set<SocketOption<?>> supported() {
    return DEFAULTS.keySet();
  }
}
