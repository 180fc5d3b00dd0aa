package programs;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.text.NumberFormat;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Timer;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import javax.tools.ToolProvider;

/** Asks the JDK about itself and its machine. Reflection reaches the methods that JDK 17 lacks. */
public final class Platform {
  private static volatile Object garbage;

  private Platform() {}

  public static void main(String[] arguments) throws Exception {
    switch (arguments[0]) {
      case "modules" -> modules();
      case "readings" -> readings();
      case "listeners" -> listeners();
      case "references" -> references();
      case "abandoned" -> abandoned();
      case "newer" -> newer();
      case "virtual" -> virtualExecutor().execute(() -> {});
      case "unused-virtual" -> System.out.println(virtualExecutor() != null);
      case "foreign" -> Class.forName("java.lang.foreign.Linker").getMethod("nativeLinker").invoke(null);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static Executor virtualExecutor() throws Exception {
    return (Executor) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
  }

  private static void modules() throws Exception {
    System.out.println(new TreeSet<>(ModuleLayer.boot().modules().stream().map(Module::getName).toList()));
    System.out.println(NumberFormat.getInstance(Locale.GERMANY).parse("1.234,50") + " " + Charset.forName("IBM037"));
    System.out.println(Locale.getAvailableLocales().length + " " + ToolProvider.getSystemJavaCompiler().name());
    System.out.println("\u20ac and other text beyond Latin-1".hashCode());
    Path home = Path.of(System.getProperty("java.home"));
    System.out.println(Files.isExecutable(home.resolve("bin/java")) + " " + Files.exists(home.resolve("release")));
    try (AsynchronousFileChannel file =
        AsynchronousFileChannel.open(Files.createFile(Path.of("file")), StandardOpenOption.WRITE)) {
      System.out.println(file.write(ByteBuffer.allocate(3), 0).get());
    }
  }

  /** Prints every attribute of the JVM's beans, except those that name real paths. */
  private static void readings() throws Exception {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    for (ObjectName bean : new TreeSet<>(server.queryNames(new ObjectName("java.*:*"), null))) {
      for (MBeanAttributeInfo attribute : server.getMBeanInfo(bean).getAttributes()) {
        if (attribute.getName().matches(".*Path|SystemProperties|.*Threshold.*")) continue;
        String value = Arrays.deepToString(new Object[] {server.getAttribute(bean, attribute.getName())});
        System.out.println(bean + " " + attribute.getName() + " " + value);
      }
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    for (ThreadInfo each : threads.getThreadInfo(threads.getAllThreadIds())) {
      System.out.println(each.getThreadName() + " " + each.getThreadState() + " "
          + threads.getThreadCpuTime(each.getThreadId()));
    }
    System.out.println(Runtime.getRuntime().freeMemory() + " " + new File(".").getUsableSpace());
    System.out.println("uptime " + ManagementFactory.getRuntimeMXBean().getUptime());
  }

  private static void listeners() throws InterruptedException {
    for (Object collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      ((NotificationEmitter) collector).addNotificationListener((news, data) -> System.nanoTime(), null, null);
    }
    collectOften();
    System.out.println("survives");
  }

  private static void references() throws InterruptedException {
    ReferenceQueue<Object> queue = new ReferenceQueue<>();
    System.out.println(queue.remove(50));
    WeakReference<Object> weak = new WeakReference<>(new Object(), queue);
    Threads.start(() -> {
      Thread.sleep(50);
      System.gc();
    });
    System.out.println((queue.remove() == weak) + " " + weak.get());
    WeakReference<Object> manual = new WeakReference<>(queue, queue);
    Threads.start(manual::enqueue);
    System.out.println(queue.remove() == manual);
  }

  /** The JDK would end these threads from its own, when the collector finds their owners. */
  private static void abandoned() throws Exception {
    new Timer(true).purge();
    Executors.newSingleThreadExecutor().submit(() -> {}).get();
    collectOften();
    System.out.println("survives");
    System.exit(0);
  }

  private static void newer() throws Exception {
    long start = System.nanoTime();
    Thread sleeper = Threads.start(() -> Thread.class.getMethod("sleep", long.class).invoke(null, 100_000));
    for (int seconds : new int[] {10, 1_000}) {
      Object hasEnded = Thread.class.getMethod("join", Duration.class).invoke(sleeper, Duration.ofSeconds(seconds));
      System.out.println(hasEnded + " " + (System.nanoTime() - start) / 1_000_000_000);
    }
    Object pool = ForkJoinPool.commonPool();
    if (pool instanceof ScheduledExecutorService timer) {
      System.out.println((timer.schedule(System::nanoTime, 50, TimeUnit.SECONDS).get() - start) / 1_000_000_000);
    }
  }

  private static void collectOften() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      garbage = new byte[1 << 20];
      System.gc();
      Thread.sleep(10);
    }
  }
}
