package fencepost.machine;

import fencepost.disk.Disk;
import fencepost.disk.FileTimes;
import fencepost.network.Host;
import fencepost.network.Network;
import fencepost.network.VirtualSelectorProvider;
import fencepost.scheduler.Scheduler;
import fencepost.scheduler.Watchdog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Everything that one play simulates: a scheduler, a network, disks and processes. A JVM can have only one. */
public final class Machine {
  final Runnable onServerWrite;
  final ThreadGroup threadGroup = Thread.currentThread().getThreadGroup();

  private final Scheduler scheduler;
  private final Network network;
  private final SelectorProvider selectorProvider = new VirtualSelectorProvider();
  private final Map<InetAddress, Disk> disks = new HashMap<>();
  private final NativeLibraries nativeLibraries = new NativeLibraries();
  private final RocksDbStores rocksDbStores = new RocksDbStores();
  private final LogLevels logLevels = new LogLevels();
  private final Requests requests = new Requests();
  private final ClientEvents clientEvents = new ClientEvents();
  private final Places places = new Places();
  private final Census census = new Census();
  private final ReferenceWaits referenceWaits = new ReferenceWaits();
  private final FileTimes fileTimes;
  private final VirtualProcess system;

  /**
   * Makes the calling thread the driver.
   *
   * @param patience the real time after which one turn of a thread is a hang
   * @param onServerWrite runs when a process with a disk writes to that disk or to standard output
   */
  public Machine(long seed, Duration patience, Runnable onServerWrite) {
    this.onServerWrite = onServerWrite;
    scheduler = new Scheduler(seed);
    network = new Network(scheduler);
    fileTimes = new FileTimes(scheduler);
    InetAddress address = new InetSocketAddress("192.0.2.1", 0).getAddress();
    system = new VirtualProcess(this, "the runtime", address, new FileOutputStream(FileDescriptor.err), code -> {});
    new Watchdog(scheduler, patience).start();
    StandardStreams.install();
    scheduler.begin(system);
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public Network network() {
    return network;
  }

  public Requests requests() {
    return requests;
  }

  public ClientEvents clientEvents() {
    return clientEvents;
  }

  public Places places() {
    return places;
  }

  public Census census() {
    return census;
  }

  public SelectorProvider selectorProvider() {
    return selectorProvider;
  }

  public NativeLibraries nativeLibraries() {
    return nativeLibraries;
  }

  public RocksDbStores rocksDbStores() {
    return rocksDbStores;
  }

  public LogLevels logLevels() {
    return logLevels;
  }

  /** Returns the process of the driver, which no fault hits. */
  public VirtualProcess system() {
    return system;
  }

  /** Makes the folder the disk of the host's later processes. */
  public void mount(InetAddress address, Path folder) {
    Host host = network.host(address);
    host.noteDisk();
    Runnable onWrite = () -> {
      host.noteDiskWrite();
      onServerWrite.run();
    };
    disks.put(address, new Disk(scheduler, folder, onWrite, () -> census.noteStack(true)));
  }

  public FileTimes fileTimes() {
    return fileTimes;
  }

  public ReferenceWaits referenceWaits() {
    return referenceWaits;
  }

  public Iterable<Disk> disks() {
    return disks.values();
  }

  /** Returns null if the host has no disk. */
  public Disk disk(InetAddress host) {
    return disks.get(host);
  }
}
