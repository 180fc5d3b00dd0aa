package fencepost.hooks;

import static fencepost.hooks.Hook.Place.INSTEAD;

import fencepost.machine.VirtualProcess;
import fencepost.scheduler.Baton;
import fencepost.scheduler.Nanos;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;
import jdk.internal.misc.Signal;

/** Gives each process its own exit, shutdown hooks and host. */
public final class ProcessHooks {
  private ProcessHooks() {}

  @Hook(at = INSTEAD, of = "java.lang.Runtime.exit")
  public static void exit(Runtime runtime, int code) {
    VirtualProcess.current().shutDown(code & 0xFF);
    Baton.task().delay(Nanos.FOREVER);
  }

  @Hook(at = INSTEAD, of = "java.lang.Runtime.halt")
  public static void halt(Runtime runtime, int code) {
    VirtualProcess.current().halt(code & 0xFF);
    Baton.task().delay(Nanos.FOREVER);
  }

  @Hook(at = INSTEAD, of = "java.lang.Runtime.addShutdownHook")
  public static void addShutdownHook(Runtime runtime, Thread hook) {
    VirtualProcess.current().shutdownHooks().add(hook);
  }

  @Hook(at = INSTEAD, of = "java.lang.Runtime.removeShutdownHook")
  public static boolean removeShutdownHook(Runtime runtime, Thread hook) {
    return VirtualProcess.current().shutdownHooks().remove(hook);
  }

  /** Signals always have their default effect. Kafka's handlers only log the signal. */
  @Hook(at = INSTEAD, of = "jdk.internal.misc.Signal.handle")
  public static Signal.Handler handle(Signal signal, Signal.Handler handler) {
    return Signal.Handler.SIG_DFL;
  }

  @Hook(at = INSTEAD, of = "java.nio.channels.spi.SelectorProvider.provider")
  public static SelectorProvider selectorProvider() {
    return VirtualProcess.current().machine().selectorProvider();
  }

  @Hook(at = INSTEAD, of = "java.net.InetAddress.getLocalHost")
  public static InetAddress localHost() {
    return VirtualProcess.current().host().address();
  }
}
