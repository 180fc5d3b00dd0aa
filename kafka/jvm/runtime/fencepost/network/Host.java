package fencepost.network;

import fencepost.scheduler.Failure;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The TCP stack of one address. It works while its processes are paused or dead, but not without power. */
public final class Host {
  // Linux's default net.ipv4.ip_local_port_range
  private static final int FIRST_LOCAL_PORT = 32_768;
  private static final int LOCAL_PORTS = 28_232;

  private record Listener(SocketOptions options, Consumer<Endpoint> onConnection) {}

  final Network network;
  long calls;
  boolean hasDisk;
  long diskWrites;
  boolean isOfProgram;

  private final InetAddress address;
  private final Map<Integer, Listener> listeners = new HashMap<>();
  private final Map<List<InetSocketAddress>, Endpoint> endpoints = new LinkedHashMap<>(); // by local and remote address
  private final Map<InetSocketAddress, RetryLoop> attempts = new HashMap<>(); // to connect, by the server's address
  private Set<Integer> outsidePorts = Set.of();
  private List<Host> neighbours = new ArrayList<>(List.of(this)); // share this host's loopback address
  private boolean hasPower = true;
  private int portsUsed;

  Host(Network network, InetAddress address) {
    this.network = network;
    this.address = address;
  }

  public InetAddress address() {
    return address;
  }

  /** Counts how often the host's processes have connected or written to a server with a disk. */
  public long calls() {
    return calls;
  }

  /** The host runs the user's program, whose sockets reach the real machine at these ports of the loopback address. */
  public void admitProgram(Set<Integer> ports) {
    isOfProgram = true;
    outsidePorts = Set.copyOf(ports);
  }

  /** Lets this host and the other one reach each other's listeners at the loopback address. */
  public void shareLoopbackWith(Host other) {
    if (neighbours == other.neighbours) return;
    neighbours = other.neighbours;
    neighbours.add(this);
  }

  boolean leadsOutside(InetSocketAddress to) {
    return to.getAddress().isLoopbackAddress() && outsidePorts.contains(to.getPort());
  }

  public void noteDisk() {
    hasDisk = true;
  }

  public void noteDiskWrite() {
    diskWrites++;
  }

  /** Begins to connect. The loopback and the wildcard address mean this host. */
  public Endpoint connect(InetSocketAddress to) {
    return connect(to, new SocketOptions());
  }

  Endpoint connect(InetSocketAddress to, SocketOptions options) {
    if (leadsOutside(to)) {
      throw Failure.ofCaller("opened a channel to the outside port " + to.getPort()
          + ", which only a java.net.Socket can reach; use a blocking driver, such as one for JDBC");
    }
    boolean isHere = to.getAddress().isLoopbackAddress() || to.getAddress().isAnyLocalAddress();
    InetSocketAddress remote = isHere ? new InetSocketAddress(listenerAt(to.getPort()).address, to.getPort()) : to;
    InetSocketAddress local = nextLocalAddress();
    while (endpoints.containsKey(List.of(local, remote))) local = nextLocalAddress();
    Endpoint endpoint = addEndpoint(local, remote, options);
    Host server = network.serverAt(remote.getAddress());
    if (server == null) {
      endpoint.sendSyn();
    } else {
      calls++;
      endpoint.connectWatched(
          attempts.computeIfAbsent(remote, key -> new RetryLoop(this, server)), new RetryLoop(this, server));
    }
    return endpoint;
  }

  /** The host forgets its connections, and sends neither a FIN nor a reset. */
  public void powerOff() {
    hasPower = false;
    for (Endpoint endpoint : List.copyOf(endpoints.values())) endpoint.fail("Network is down");
  }

  public void powerOn() {
    hasPower = true;
  }

  /** Tears down this host's end of each open connection with the peer. */
  public void resetConnectionsWith(InetAddress peer) {
    for (Endpoint endpoint : List.copyOf(endpoints.values())) {
      if (endpoint.isEstablished() && endpoint.remote.getAddress().equals(peer)) endpoint.fail("Connection reset");
    }
  }

  /** Passes each established connection to the listener. Port 0 takes a free port. */
  InetSocketAddress listen(int port, SocketOptions options, Consumer<Endpoint> listener) throws BindException {
    InetSocketAddress local = port == 0 ? nextLocalAddress() : new InetSocketAddress(address, port);
    if (listeners.containsKey(local.getPort())) throw new BindException("Address already in use");
    listeners.put(local.getPort(), new Listener(options, listener));
    return local;
  }

  void stopListening(int port) {
    listeners.remove(port);
  }

  void forget(Endpoint endpoint) {
    endpoints.remove(List.of(endpoint.local, endpoint.remote), endpoint);
  }

  void send(Packet packet) {
    if (hasPower) network.link(address, packet.to().getAddress()).send(packet);
  }

  void receive(Packet packet) {
    if (!hasPower) return;
    Endpoint endpoint = endpoints.get(List.of(packet.to(), packet.from()));
    if (endpoint != null) {
      endpoint.receive(packet);
    } else if (packet.opensConnection() && listeners.containsKey(packet.to().getPort())) {
      Endpoint accepted = addEndpoint(packet.to(), packet.from(), listeners.get(packet.to().getPort()).options.copy());
      accepted.onChange(() -> offerIfEstablished(accepted));
      accepted.answerSyn();
    } else if (packet.kind() != Packet.Kind.RESET) {
      send(Packet.of(packet.to(), packet.from(), Packet.Kind.RESET, 0, Packet.NO_DATA));
    }
  }

  /** Returns this host if no neighbour listens either. */
  private Host listenerAt(int port) {
    if (listeners.containsKey(port)) return this;
    for (Host each : neighbours) {
      if (each.listeners.containsKey(port)) return each;
    }
    return this;
  }

  private void offerIfEstablished(Endpoint accepted) {
    if (!accepted.isEstablished()) return;
    accepted.onChange(() -> {});
    Listener listener = listeners.get(accepted.local.getPort());
    if (listener == null) {
      accepted.abort();
    } else {
      listener.onConnection.accept(accepted);
    }
  }

  private Endpoint addEndpoint(InetSocketAddress local, InetSocketAddress remote, SocketOptions options) {
    Endpoint endpoint = new Endpoint(this, local, remote, options);
    endpoints.put(List.of(local, remote), endpoint);
    return endpoint;
  }

  InetSocketAddress nextLocalAddress() {
    portsUsed++;
    return new InetSocketAddress(address, FIRST_LOCAL_PORT + portsUsed % LOCAL_PORTS);
  }
}
