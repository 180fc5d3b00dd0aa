package fencepost.hooks;

import static fencepost.hooks.Hook.Place.AFTER;
import static fencepost.hooks.Hook.Place.BEFORE;

import fencepost.machine.VirtualProcess;
import fencepost.scheduler.Baton;
import fencepost.scheduler.Failure;
import java.io.File;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import jdk.internal.util.StaticProperty;

/** Decides which native code an application may load: the libraries for compression, and RocksDB. */
public final class NativeHooks {
  private static final String ROCKSDB = "org.rocksdb.";

  private NativeHooks() {}

  @Hook(at = BEFORE, of = "java.lang.Runtime.load0")
  public static void beforeLoad(Runtime runtime, Class<?> caller, String file) {
    if (isRocksDb(caller)) {
      VirtualProcess.current().machine().nativeLibraries().lendEqual(caller.getClassLoader(), Path.of(file));
    } else if (new File(file).exists()) { // or else the JDK throws UnsatisfiedLinkError
      requireHarmless(caller, file);
    }
  }

  @Hook(at = AFTER, of = "java.lang.Runtime.load0")
  public static void afterLoad(Runtime runtime, Class<?> caller, String file) {
    if (!isRocksDb(caller)) return;
    VirtualProcess.current().machine().nativeLibraries().noteLoaded(caller.getClassLoader(), Path.of(file));
    // This class copies 15 MB out of its jar at each start, and leaves the deletion to the JVM's exit.
    if (caller.getName().equals(ROCKSDB + "NativeLibraryLoader")) Path.of(file).toFile().delete();
  }

  /** RocksDB then takes the library in its jar, which is the same on every machine. */
  @Hook(at = BEFORE, of = "java.lang.Runtime.loadLibrary0")
  public static void beforeSearch(Runtime runtime, Class<?> caller, String name) {
    if (isRocksDb(caller)) throw new UnsatisfiedLinkError("no " + name + " in java.library.path");
    if (isOfApplication(caller) && isInstalled(caller.getClassLoader(), name)) requireHarmless(caller, name);
  }

  /** LibraryRewriter puts this call into the constructors of a database and of an iterator. */
  public static void openedInRocksDb(AutoCloseable object) {
    if (Baton.isHeld()) VirtualProcess.current().machine().rocksDbStores().add(VirtualProcess.current(), object);
  }

  /** LibraryRewriter puts this call into the constructors of the callbacks that RocksDB's own threads would run. */
  public static void callbackOfRocksDb(Object callback) {
    throw Failure.ofCaller("gave RocksDB a callback, " + callback.getClass().getName()
        + ", which its native threads would run outside the simulation");
  }

  /** RocksDB asks a shell whether the C library is musl. Without a shell, it looks for that library's file. */
  static boolean isProbeOfRocksDb() {
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (frame.getModuleName() == null) return frame.getClassName().equals(ROCKSDB + "util.Environment");
    }
    return false;
  }

  /** Searches as ClassLoader.loadLibrary does. Tomcat, for one, only tries whether an optional library exists. */
  private static boolean isInstalled(ClassLoader loader, String name) {
    try {
      Method find = ClassLoader.class.getDeclaredMethod("findLibrary", String.class);
      find.setAccessible(true);
      if (find.invoke(loader, name) instanceof String file) return new File(file).exists();
    } catch (ReflectiveOperationException error) {
      throw Failure.of("a class loader cannot search for a native library", error);
    }
    String path = StaticProperty.sunBootLibraryPath() + File.pathSeparator + StaticProperty.javaLibraryPath();
    for (String folder : path.split(File.pathSeparator, -1)) {
      if (new File(folder.isEmpty() ? "." : folder, System.mapLibraryName(name)).exists()) return true;
    }
    return false;
  }

  private static boolean isRocksDb(Class<?> caller) {
    return isOfApplication(caller) && caller.getName().startsWith(ROCKSDB);
  }

  private static boolean isOfApplication(Class<?> caller) {
    if (VirtualProcess.current().application() == null || caller == null) return false;
    return caller.getModule().getLayer() != ModuleLayer.boot(); // which has only the JDK
  }

  /** The threads and files of native code escape the simulation. The libraries for compression only compute. */
  private static void requireHarmless(Class<?> caller, String library) {
    if (!isOfApplication(caller)) return;
    for (String name : List.of("snappyjava", "zstd-jni", "lz4-java")) {
      if (library.contains(name)) return;
    }
    // Netty brings its native transports along, and uses java.nio without them.
    if (library.contains("netty_")) throw new UnsatisfiedLinkError("A play cannot load " + library);
    throw Failure.ofCaller("loaded native code, which would run outside the simulation");
  }
}
