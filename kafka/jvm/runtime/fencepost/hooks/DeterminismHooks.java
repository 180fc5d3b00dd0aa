package fencepost.hooks;

import static fencepost.hooks.Hook.Place.AFTER;
import static fencepost.hooks.Hook.Place.INSTEAD;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Nanos;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.DirectoryStream;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import jdk.internal.misc.Unsafe;

/** Draws all randomness from the seed, and fixes the orders and times that the JVM or the file system would choose. */
public final class DeterminismHooks {
  private DeterminismHooks() {}

  @Hook(at = INSTEAD, of = {"java.util.Random.seedUniquifier", "jdk.internal.util.random.RandomSupport.initialSeed"})
  public static long newSeed() {
    return Baton.task().random().nextLong();
  }

  @Hook(at = INSTEAD, of = "java.util.concurrent.ThreadLocalRandom.nextSeed")
  public static long nextSeed(Random random) {
    return newSeed();
  }

  /** The scheduler has initialised this class, whose source of seeds therefore comes from the real clock. */
  @Hook(at = AFTER, of = "java.util.SplittableRandom.<init>")
  public static void reseed(SplittableRandom random) {
    Unsafe unsafe = Unsafe.getUnsafe();
    unsafe.putLong(random, unsafe.objectFieldOffset(SplittableRandom.class, "seed"), newSeed());
    unsafe.putLong(random, unsafe.objectFieldOffset(SplittableRandom.class, "gamma"), newSeed() | 1);
  }

  /** A SHA1PRNG that has got a seed uses no other source, so it keeps its own sequence. */
  @Hook(at = INSTEAD, of = "java.security.SecureRandom.nextBytes")
  public static void nextBytes(SecureRandom random, byte[] bytes) {
    Unsafe unsafe = Unsafe.getUnsafe();
    Object engine = unsafe.getReference(random, unsafe.objectFieldOffset(SecureRandom.class, "secureRandomSpi"));
    if (engine instanceof sun.security.provider.SecureRandom sha1
        && unsafe.getReference(sha1, unsafe.objectFieldOffset(sha1.getClass(), "state")) != null) {
      sha1.engineNextBytes(bytes);
    } else {
      Baton.task().random().nextBytes(bytes);
    }
  }

  /** HotSpot orders the methods of a class by the addresses of their names. Overloads keep the class file's order. */
  @Hook(at = AFTER, of = "jdk.internal.reflect.Reflection.filterMethods")
  public static Method[] sortMethods(Method[] result, Class<?> type, Method[] declared) {
    Arrays.sort(result, new ByName());
    return result;
  }

  @Hook(at = AFTER, of = "java.io.File.normalizedList")
  public static String[] sortNames(String[] names, File folder) {
    if (names != null) Arrays.sort(names);
    return names;
  }

  @Hook(at = AFTER, of = "sun.nio.fs.UnixFileSystemProvider.newDirectoryStream")
  public static DirectoryStream<Path> sortPaths(
      DirectoryStream<Path> paths, Object provider, Path folder, DirectoryStream.Filter<?> filter) throws IOException {
    Set<Path> sorted = new TreeSet<>();
    try (paths) {
      for (Path path : paths) sorted.add(path);
    }
    return new SortedPaths(sorted);
  }

  /** Every file looks as if it had just been written. */
  @Hook(at = AFTER, of = "java.io.File.lastModified")
  public static long lastModified(long real, File file) {
    return real == 0 ? 0 : Baton.task().scheduler().now() / Nanos.MILLISECOND;
  }

  @Hook(at = AFTER, of = "java.nio.file.Files.getLastModifiedTime")
  public static FileTime lastModified(FileTime real, Path path, LinkOption[] options) {
    return FileTime.fromMillis(TimeHooks.currentTimeMillis());
  }

  // A lambda would not do, because linking one uses reflection.
  private static final class ByName implements Comparator<Method> {
    @Override
    public int compare(Method first, Method second) {
      return first.getName().compareTo(second.getName());
    }
  }

  private record SortedPaths(Set<Path> paths) implements DirectoryStream<Path> {
    @Override
    public Iterator<Path> iterator() {
      return paths.iterator();
    }

    @Override
    public void close() {}
  }
}
