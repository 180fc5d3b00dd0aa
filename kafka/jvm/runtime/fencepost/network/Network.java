package fencepost.network;

import fencepost.scheduler.Scheduler;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The hosts and the links between them. Each exists from its first use, so no address leads out of the JVM. */
public final class Network {
  final Scheduler scheduler;

  private final Map<InetAddress, Host> hosts = new HashMap<>();
  private final Map<List<InetAddress>, Link> links = new HashMap<>();

  public Network(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  public Host host(InetAddress address) {
    return hosts.computeIfAbsent(address, key -> new Host(this, address));
  }

  public Link link(InetAddress from, InetAddress to) {
    return links.computeIfAbsent(List.of(from, to), key -> new Link(scheduler, host(to)));
  }
}
