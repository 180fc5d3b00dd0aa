package fencepost.network;

import fencepost.scheduler.Scheduler;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** The hosts and the links between them. Each exists from its first use, so no address leads out of the JVM. */
public final class Network {
  final Scheduler scheduler;
  final List<RetryLoop> slowedLoops = new ArrayList<>();

  private final RequestWatches requestWatches = new RequestWatches();
  private final Map<InetAddress, Host> hosts = new HashMap<>();
  private final Map<List<InetAddress>, Link> links = new HashMap<>();
  IntConsumer onSilence = port -> {};

  public Network(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  public Host host(InetAddress address) {
    return hosts.computeIfAbsent(address, key -> new Host(this, address));
  }

  public RequestWatches requestWatches() {
    return requestWatches;
  }

  /** The listener gets the outside port whenever the silence of a real server begins to advance the clock. */
  public void setSilenceListener(IntConsumer listener) {
    onSilence = listener;
  }

  /** Returns the loops that were slowed down, in the order of their first holds. */
  public List<RetryLoop.Summary> slowedLoops() {
    return slowedLoops.stream().map(RetryLoop::summary).toList();
  }

  /** Returns null unless a server with a disk has the address. A program's own servers may answer at any rate. */
  Host serverAt(InetAddress address) {
    Host host = hosts.get(address);
    return host != null && host.hasDisk ? host : null;
  }

  public Link link(InetAddress from, InetAddress to) {
    return links.computeIfAbsent(List.of(from, to), key -> new Link(scheduler, host(to)));
  }
}
