package fencepost.hooks;

import static fencepost.hooks.Hook.Place.AFTER;
import static fencepost.hooks.Hook.Place.ALWAYS_BEFORE;
import static fencepost.hooks.Hook.Place.BEFORE;

import fencepost.disk.Disk;
import fencepost.machine.VirtualProcess;
import fencepost.scheduler.Baton;
import fencepost.scheduler.Failure;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ProtocolFamily;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.Executor;

/** Ends the play when a program would leave the simulation, or when the real machine would change the outcome. */
public final class GuardHooks {
  private GuardHooks() {}

  /** A web server connects to itself to end its accepting thread. A refusal then cannot change the verdict. */
  @Hook(at = BEFORE, of = "sun.nio.ch.Net.socket")
  public static void realSocket(ProtocolFamily family, boolean isStream) throws SocketException {
    VirtualProcess process = VirtualProcess.current();
    if (process.application() != null && process.isShuttingDown()) throw new SocketException("Not simulated");
    throw Failure.ofCaller("opened a real socket; only TCP without asynchronous channels is simulated");
  }

  @Hook(at = BEFORE, of = "sun.nio.ch.Net.serverSocket", until = 21)
  public static void realServerSocket(ProtocolFamily family, boolean isStream) throws SocketException {
    realSocket(family, isStream);
  }

  @Hook(at = BEFORE, of = "sun.nio.ch.Net.serverSocket", since = 25)
  public static void realServerSocket(ProtocolFamily family) throws SocketException {
    realSocket(family, true);
  }

  /** Each method of a DatagramSocket comes here, unless the view of a virtual channel replaces it. */
  @Hook(at = BEFORE, of = "java.net.DatagramSocket.delegate")
  public static void datagrams(DatagramSocket socket) {
    throw Failure.ofCaller("opened a UDP socket and used it, which is not simulated");
  }

  @Hook(at = BEFORE, of = "java.nio.channels.spi.AsynchronousChannelProvider.provider")
  public static void asynchronousSocket() throws SocketException {
    realSocket(null, true);
  }

  @Hook(at = BEFORE, of = "java.lang.ProcessBuilder.start")
  public static void realProcess(ProcessBuilder builder, ProcessBuilder.Redirect[] redirects) throws IOException {
    if (NativeHooks.isProbeOfRocksDb()) throw new IOException("Not simulated");
    throw Failure.ofCaller("started the real process " + builder.command());
  }

  /** Jetty and Vert.x make a factory of virtual threads even if they never use it, so only a thread is refused. */
  @Hook(at = BEFORE, of = "java.lang.ThreadBuilders.newVirtualThread", since = 21)
  public static void virtualThread(Executor scheduler, String name, int characteristics, Runnable task) {
    throw Failure.ofCaller("asked for a virtual thread, which would run outside the scheduler");
  }

  @Hook(at = BEFORE, of = "java.lang.foreign.Linker.nativeLinker", since = 21)
  public static void foreignFunctions() {
    throw Failure.ofCaller("asked for a linker of native code, which would run outside the simulation");
  }

  @Hook(at = ALWAYS_BEFORE, of = "java.util.concurrent.locks.LockSupport.unpark")
  public static void unpark(Thread thread) {
    Baton.checkWakeUp(thread);
  }

  /** Catches a lack of direct memory. For the heap, the JVM needs -XX:+ExitOnOutOfMemoryError. */
  @Hook(at = AFTER, of = "java.lang.OutOfMemoryError.<init>")
  public static void outOfMemory(Throwable error, String message) {
    throw Failure.ofCaller("ran out of memory: " + message);
  }

  @Hook(at = AFTER, of = "java.lang.UnsupportedClassVersionError.<init>")
  public static void newerClass(Throwable error, String message) {
    String cure = "set JAVA_HOME to a newer JDK, up to 25, or compile it with javac --release "
        + Runtime.version().feature();
    throw Failure.ofCaller("cannot load a class: " + message + "; " + cure);
  }

  /** The messages are those of strerror, which the player keeps in English. */
  @Hook(at = AFTER, of = "java.io.IOException.<init>")
  public static void realLimit(Throwable error, String message) {
    if (message == null || message.contains(Disk.NO_SPACE)) return;
    for (String limit : List.of("No space left on device", "Disk quota exceeded", "Too many open files")) {
      if (message.contains(limit)) throw Failure.ofCaller("reached a limit of the real machine: " + message);
    }
  }

  @Hook(at = AFTER, of = "java.nio.file.FileSystemException.<init>")
  public static void realLimit(Throwable error, String file, String other, String reason) {
    realLimit(error, reason);
  }
}
