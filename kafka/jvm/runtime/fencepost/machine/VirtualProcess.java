package fencepost.machine;

import fencepost.disk.Disk;
import fencepost.network.ChannelOwner;
import fencepost.network.Host;
import fencepost.scheduler.Baton;
import fencepost.scheduler.Failure;
import fencepost.scheduler.Task;
import fencepost.scheduler.TaskGroup;
import fencepost.scheduler.Waiters;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/** The threads that descend from one main method, and what a JVM and an operating system keep for them. */
public final class VirtualProcess extends TaskGroup implements ChannelOwner {
  private final Machine machine;
  private final Host host;
  private final Disk disk;
  private final OutputStream output;
  private final IntConsumer onExit;
  private final List<Closeable> channels = new ArrayList<>();
  private final List<Thread> shutdownHooks = new ArrayList<>();
  private final Waiters readers = new Waiters();
  private final GlobalExecutors executors = new GlobalExecutors();
  private Application application;
  private ByteArrayInputStream input;
  private boolean hasMainFailed;
  private boolean isShuttingDown;

  /** The process writes standard output and standard error to `output`, and closes that stream at its end. */
  public VirtualProcess(Machine machine, String name, InetAddress address, OutputStream output, IntConsumer onExit) {
    super(name, machine.scheduler());
    this.machine = machine;
    this.output = output;
    this.onExit = onExit;
    host = machine.network().host(address);
    disk = machine.disk(address);
  }

  public static VirtualProcess current() {
    return (VirtualProcess) Baton.task().group();
  }

  public Machine machine() {
    return machine;
  }

  public GlobalExecutors executors() {
    return executors;
  }

  /** Returns null in a server, which shares its classes with the other servers. */
  public Application application() {
    return application;
  }

  /** Must precede `launch`. */
  public void setApplication(Application own) {
    application = own;
  }

  /** Returns null if the host has no disk. */
  public Disk disk() {
    return disk;
  }

  @Override
  public Host host() {
    return host;
  }

  @Override
  public void opened(Closeable channel) {
    channels.add(channel);
  }

  @Override
  public void closed(Closeable channel) {
    channels.remove(channel);
  }

  /** Calls the class's main method after the delay. */
  public void launch(ClassLoader loader, String mainClass, String[] arguments, long delay) {
    Thread main = new Thread(() -> runMain(loader, mainClass, arguments), "main");
    main.setContextClassLoader(loader);
    start(main, delay);
  }

  /** Runs the work as the main thread after the delay. */
  public void launch(Requests.SharedWork work, long delay) {
    application = work.application();
    Thread main = new Thread(() -> runMain(work.main()), "main");
    main.setContextClassLoader(work.contextLoader());
    start(main, delay);
  }

  /** Provides all of standard input at once. A read blocks until then. */
  public void setInput(byte[] bytes) {
    input = new ByteArrayInputStream(bytes);
    readers.wakeAll();
  }

  /** Returns the list itself. As in the JDK, it is an IllegalStateException to ask during the shutdown. */
  public List<Thread> shutdownHooks() {
    if (isShuttingDown) throw new IllegalStateException("Shutdown in progress");
    return shutdownHooks;
  }

  public boolean isShuttingDown() {
    return isShuttingDown;
  }

  /** SIGTERM or System.exit: runs the shutdown hooks, and then halts. */
  public void shutDown(int exitCode) {
    if (isShuttingDown) return;
    isShuttingDown = true;
    // The caller may be a thread that has already left its group.
    ThreadGroup group = machine.threadGroup;
    start(new Thread(group, () -> runShutdownHooks(exitCode), "shutdown"), 0);
  }

  /** SIGKILL or Runtime.halt. */
  public void halt(int exitCode) {
    if (isKilled()) return;
    if (this == machine.system()) throw Failure.of("a thread that all processes share tried to end its process");
    killTasks();
    if (disk != null) disk.closeFiles();
    try {
      for (Closeable channel : List.copyOf(channels)) channel.close();
      output.close();
    } catch (IOException error) {
      throw Failure.of("the log of " + name() + " cannot be closed", error);
    }
    onExit.accept(exitCode);
  }

  @Override
  protected boolean isOfUser() {
    return application != null;
  }

  @Override
  protected void onlyDaemonsRemain() {
    if (this != machine.system()) shutDown(hasMainFailed ? 1 : 0);
  }

  int readInput() {
    readers.await(() -> input != null);
    return input.read();
  }

  void writeOutput(byte[] bytes, int offset, int length, boolean isWatched) {
    try {
      output.write(bytes, offset, length);
    } catch (IOException error) {
      throw Failure.of("the log of " + name() + " cannot be written", error);
    }
    if (!isWatched || disk == null) return;
    machine.places().noteOutput(bytes, offset, length);
    machine.census().noteStack(false);
    machine.onServerWrite.run();
  }

  private void runMain(ClassLoader loader, String mainClass, String[] arguments) {
    try {
      if (application != null) application.startAgents();
      MainMethod.call(loader.loadClass(mainClass), arguments);
    } catch (InvocationTargetException error) {
      failMain(error.getCause());
    } catch (ReflectiveOperationException | LinkageError error) {
      failMain(error);
    }
  }

  private void runMain(Runnable main) {
    try {
      main.run();
    } catch (RuntimeException | Error error) {
      failMain(error);
    }
  }

  private void failMain(Throwable error) {
    hasMainFailed = true;
    Thread main = Thread.currentThread();
    if (application == null) {
      error.printStackTrace();
    } else {
      application.noteDeath(main, error);
      main.getUncaughtExceptionHandler().uncaughtException(main, error);
    }
  }

  private void runShutdownHooks(int exitCode) {
    shutdownHooks.forEach(Thread::start);
    for (Thread hook : shutdownHooks) {
      Task task = scheduler().taskOf(hook);
      if (application != null && task != null) task.waitAtFirstLock();
    }
    try {
      for (Thread hook : shutdownHooks) hook.join();
    } catch (InterruptedException error) {
      throw Failure.of("the shutdown of " + name() + " was interrupted", error);
    }
    halt(exitCode);
  }
}
