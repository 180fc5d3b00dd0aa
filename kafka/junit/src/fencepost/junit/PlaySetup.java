package fencepost.junit;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a {@link BeforePlay} passes on to the next play. */
public final class PlaySetup {
  private final long seed;
  private final Set<Integer> ports = new TreeSet<>();
  private final Map<String, String> properties = new TreeMap<>();

  PlaySetup(long seed) {
    this.seed = seed;
  }

  /** Returns the seed of the play. */
  public long seed() {
    return seed;
  }

  /** Lets the play reach the real server at this port of localhost. */
  public PlaySetup outsidePort(int port) {
    ports.add(port);
    return this;
  }

  /** Sets a system property in the play, such as "spring.datasource.url". */
  public PlaySetup property(String key, String value) {
    properties.put(key, Objects.requireNonNull(value, key));
    return this;
  }

  Set<Integer> ports() {
    return ports;
  }

  Map<String, String> properties() {
    return properties;
  }
}
