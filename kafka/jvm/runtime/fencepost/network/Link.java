package fencepost.network;

import static fencepost.scheduler.Nanos.MICROSECOND;

import fencepost.scheduler.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The direction from one host to another. The packets of a connection keep their order, and only a delayed packet can
 * be overtaken by another connection. A cut drops packets silently.
 */
public final class Link {
  private static final long LEAST_LATENCY = 50 * MICROSECOND;
  private static final long MOST_LATENCY = 250 * MICROSECOND;

  private record Delay(long mean, long jitter) {}

  private record Ports(int from, int to) {}

  private final Scheduler scheduler;
  private final Host destination;
  private final SplittableRandom random;
  private final List<Delay> delays = new ArrayList<>();
  private final List<Packet> heldSyns = new ArrayList<>();
  private final Map<Ports, Long> delayedUntil = new HashMap<>(); // the connections with a delayed packet under way
  private boolean isCut;
  private boolean holdsConnections;
  private long lastUndelayedArrival;

  Link(Scheduler scheduler, Host destination) {
    this.scheduler = scheduler;
    this.destination = destination;
    random = scheduler.newRandom();
  }

  public void setCut(boolean cut) {
    isCut = cut;
  }

  /** Each packet takes `mean` longer, give or take `jitter`. Several delays add up. */
  public void addDelay(long mean, long jitter) {
    delays.add(new Delay(mean, jitter));
  }

  public void clearDelays() {
    delays.clear();
  }

  /** While this is set, the source's new connections wait. The source can still answer the destination's. */
  public void setHoldsConnections(boolean holds) {
    holdsConnections = holds;
    if (holds) return;
    heldSyns.forEach(this::send);
    heldSyns.clear();
  }

  long longestDelay() {
    long sum = 0;
    for (Delay delay : delays) sum += delay.mean + delay.jitter;
    return sum;
  }

  void send(Packet packet) {
    if (isCut) return;
    if (holdsConnections && packet.opensConnection()) {
      heldSyns.add(packet);
      return;
    }
    long latency = random.nextLong(LEAST_LATENCY, MOST_LATENCY);
    lastUndelayedArrival = Math.max(lastUndelayedArrival, scheduler.now() + latency);
    Ports connection = new Ports(packet.from().getPort(), packet.to().getPort());
    long earliest = Math.max(lastUndelayedArrival, delayedUntil.getOrDefault(connection, lastUndelayedArrival));
    long arrival = Math.max(earliest, lastUndelayedArrival + drawDelay());
    if (arrival > lastUndelayedArrival) delayedUntil.put(connection, arrival);
    scheduler.after(arrival - scheduler.now(), () -> {
      delayedUntil.remove(connection, arrival);
      destination.receive(packet);
    });
  }

  private long drawDelay() {
    long sum = 0;
    for (Delay delay : delays) sum += delay.mean + random.nextLong(-delay.jitter, delay.jitter + 1);
    return sum;
  }
}
