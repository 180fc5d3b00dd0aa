package fencepost.driver;

import fencepost.disk.Disk;
import fencepost.machine.Machine;
import fencepost.machine.VirtualProcess;
import fencepost.network.Endpoint;
import fencepost.network.Link;
import fencepost.network.Network;
import fencepost.network.RequestWatches;
import fencepost.network.RetryLoop;
import fencepost.scheduler.LockDelays;
import fencepost.scheduler.Scheduler;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands of the driver. Hosts are IP addresses, and the caller chooses the ids. Time passes only in "run". */
final class Commands {
  // As Python's subprocess reports a JVM's end by SIGKILL and by SIGTERM
  private static final int KILLED = -9;
  private static final int TERMINATED = 143;
  private static final Pattern SPACE = Pattern.compile("\\s"); // would end a notice

  private final Machine machine;
  private final Network network;
  private final Notices notices;
  private final PlaceCommands places;
  private final Map<String, VirtualProcess> processes = new HashMap<>();
  private final Map<VirtualProcess, String> idsOfProcesses = new IdentityHashMap<>();
  private final Map<String, Endpoint> sockets = new HashMap<>();
  private final Map<String, ClassLoader> loaders = new HashMap<>(); // by class path
  private final ApplicationLoaders applicationLoaders = new ApplicationLoaders();

  Commands(Machine machine, Notices notices) {
    this.machine = machine;
    this.notices = notices;
    network = machine.network();
    places = new PlaceCommands(machine.places(), machine.census(), notices);
    machine.requests().setListener((id, line) ->
        notices.add("request", id, HexFormat.of().formatHex(line.getBytes(StandardCharsets.UTF_8))));
    network.setSilenceListener(port -> notices.add("silence", "", port + "," + machine.scheduler().now() + ";"));
    loaders.put("", ClassLoader.getSystemClassLoader());
  }

  void execute(Words words) throws IOException {
    String subject = words.text();
    switch (subject) {
      case "run" -> run(words.number(), words.flag());
      case "locks" -> onLocks(machine.scheduler(), words.text(), words);
      case "probes" -> PlaceCommands.install(loaderOf(words.text()), words);
      case "place" -> places.execute(words.text(), words);
      case "count" -> notices.add("switches", "", machine.scheduler().switches());
      case "loops" -> network.slowedLoops().forEach(loop -> notices.add("loops", "", rowOf(loop)));
      case "describe" -> {
        notices.add("fingerprint", "", machine.scheduler().fingerprint());
        notices.add("slowness", "", machine.scheduler().slowness());
      }
      case "answer" -> machine.requests().answer(words.text(), words.text());
      case "requests" -> onRequests(words.text(), words.text(), words);
      case "process" -> onProcess(words.text(), words.text(), words);
      case "socket" -> onSocket(words.text(), words.text(), words);
      case "host" -> onHost(words.address(), words.text(), words);
      case "link" -> onLink(network.link(words.address(), words.address()), words.text(), words);
      case "disk" -> onDisk(machine.disk(words.address()), words.text(), words);
      default -> throw new IllegalArgumentException(subject);
    }
  }

  private void run(long timeout, boolean endsAtWrite) {
    notices.await(timeout, endsAtWrite);
    for (Disk disk : machine.disks()) {
      for (Path path : disk.takeChanges()) notices.add("changed", "", SPACE.matcher(path + ":").replaceAll("?"));
    }
    String events = machine.clientEvents().take();
    if (!events.isEmpty()) notices.add("clients", "", events);
  }

  /** "ID watch HOST... IS_COMMIT IS_ANSWER SKIPPED" begins a RequestWatches.Watch, and "ID cancel" ends it. */
  private void onRequests(String id, String verb, Words words) throws IOException {
    switch (verb) {
      case "watch" -> {
        List<InetAddress> hosts = new ArrayList<>();
        for (long count = words.number(); count > 0; count--) hosts.add(words.address());
        BiConsumer<InetAddress, InetAddress> onMet = (client, server) ->
            notices.add("met", id, client.getHostAddress() + "," + server.getHostAddress() + ";");
        var watch = new RequestWatches.Watch(hosts, words.flag(), words.flag(), words.number(), onMet);
        network.requestWatches().add(id, watch);
      }
      case "cancel" -> network.requestWatches().cancel(id);
      default -> throw new IllegalArgumentException(verb);
    }
  }

  /** "watch PREFIX..." learns which locks are common, and "delay" begins the delays. */
  private static void onLocks(Scheduler scheduler, String verb, Words words) {
    switch (verb) {
      case "watch" -> scheduler.setLockDelays(new LockDelays(List.of(words.rest()), scheduler.newRandom()));
      case "delay" -> scheduler.lockDelays().begin();
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private void onProcess(String id, String verb, Words words) throws IOException {
    switch (verb) {
      case "start" -> start(id, words, false);
      case "start-application" -> start(id, words, true);
      case "start-offered" -> {
        VirtualProcess process = newProcess(id, words);
        long delay = words.number();
        process.launch(machine.requests().offered((int) words.number()), delay);
      }
      case "input" -> processes.get(id).setInput(words.bytes());
      case "threads" -> notices.add("threads", id, hexOf(processes.get(id).threadDump()));
      case "SIGKILL" -> processes.get(id).halt(KILLED);
      case "SIGTERM" -> processes.get(id).shutDown(TERMINATED);
      case "SIGSTOP" -> processes.get(id).pause();
      case "SIGCONT" -> processes.get(id).resume();
      default -> throw new IllegalArgumentException(verb);
    }
  }

  /**
   * Reads NAME HOST LOG DELAY CLASS_PATH MAIN ARGUMENT... An empty class path means the JVM's own. For an application,
   * the lists that ApplicationLoaders reads precede MAIN.
   */
  private void start(String id, Words words, boolean isApplication) throws IOException {
    VirtualProcess process = newProcess(id, words);
    long delay = words.number();
    String classPath = words.text();
    if (isApplication) {
      process.setApplication(applicationLoaders.next(process.name(), classPath, words, this::noteDeath));
    }
    ClassLoader loader = isApplication ? process.application().loader() : loaderOf(classPath);
    process.launch(loader, words.text(), words.rest(), delay);
  }

  /** A service that runs offered work shares its Application with another process. */
  private void noteDeath(String sentence) {
    notices.add("death", idsOfProcesses.get(VirtualProcess.current()), hexOf(sentence + "\0"));
  }

  /** Reads NAME HOST LOG. */
  private VirtualProcess newProcess(String id, Words words) throws IOException {
    String name = words.text();
    InetAddress host = words.address();
    FileOutputStream log = new FileOutputStream(words.text(), true);
    VirtualProcess process = new VirtualProcess(machine, name, host, log, code -> notices.add("exit", id, code));
    processes.put(id, process);
    idsOfProcesses.put(process, id);
    return process;
  }

  private static String rowOf(RetryLoop.Summary loop) {
    String hosts = loop.client().getHostAddress() + "," + loop.server().getHostAddress();
    return hosts + "," + loop.from() + "," + loop.until() + "," + HexFormat.of().formatHex(loop.request()) + ";";
  }

  private static String hexOf(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Processes with one class path share their classes, and therefore their static fields. */
  private ClassLoader loaderOf(String classPath) throws IOException {
    if (!loaders.containsKey(classPath)) loaders.put(classPath, newLoader(classPath));
    return loaders.get(classPath);
  }

  private static ClassLoader newLoader(String classPath) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator)) urls.add(Path.of(entry).toUri().toURL());
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private void onSocket(String id, String verb, Words words) throws IOException {
    switch (verb) {
      case "connect" -> {
        InetSocketAddress server = new InetSocketAddress(words.address(), (int) words.number());
        sockets.put(id, machine.system().host().connect(server));
        sockets.get(id).onChange(() -> receive(id));
      }
      case "send" -> sockets.get(id).write(words.bytes());
      case "close" -> sockets.remove(id).close();
      default -> throw new IllegalArgumentException(verb);
    }
  }

  /** The first notice "data" means that the connection is established, and may be empty. */
  private void receive(String id) {
    ByteBuffer buffer = ByteBuffer.allocate(1 << 12);
    try {
      int count = sockets.get(id).read(buffer);
      if (count < 0) {
        notices.add("closed", id, "");
        return;
      }
      notices.add("data", id, HexFormat.of().formatHex(buffer.array(), 0, count));
      if (sockets.get(id).isReadable()) receive(id);
    } catch (IOException error) {
      notices.add("closed", id, "");
    }
  }

  private void onHost(InetAddress host, String verb, Words words) throws IOException {
    switch (verb) {
      case "mount" -> machine.mount(host, Path.of(words.text()));
      case "calls" -> notices.add("calls", "", network.host(host).calls());
      case "program" ->
          network.host(host).admitProgram(words.list().stream().map(Integer::valueOf).collect(Collectors.toSet()));
      case "share-loopback" -> network.host(host).shareLoopbackWith(network.host(words.address()));
      case "power-off" -> network.host(host).powerOff();
      case "power-on" -> network.host(host).powerOn();
      case "reset" -> network.host(host).resetConnectionsWith(words.address());
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private static void onLink(Link link, String verb, Words words) {
    switch (verb) {
      case "cut" -> link.setCut(words.flag());
      case "hold" -> link.setHoldsConnections(words.flag());
      case "delay" -> {
        link.clearDelays();
        while (!words.isEmpty()) link.addDelay(words.number(), words.number());
      }
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private void onDisk(Disk disk, String verb, Words words) {
    switch (verb) {
      case "flush" -> disk.flush();
      case "lose-power" -> disk.losePower(words.flag());
      case "fail" -> disk.setFailed(Path.of(words.text()), words.flag());
      case "fill" -> disk.setFull(Path.of(words.text()), words.flag());
      case "has-refused" -> notices.add("refused", "", disk.hasRefused(Path.of(words.text())));
      case "hang" -> disk.setHangs(words.flag());
      case "delay" -> disk.setWriteDelay(words.number(), words.number());
      default -> throw new IllegalArgumentException(verb);
    }
  }
}
