package fencepost.disk;

import static fencepost.scheduler.Nanos.MICROSECOND;
import static fencepost.scheduler.Nanos.SECOND;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Scheduler;
import fencepost.scheduler.Task;
import fencepost.scheduler.Waiters;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import jdk.internal.access.SharedSecrets;

/**
 * A real folder that behaves like a file system with a page cache. One process at a time uses a disk.
 *
 * <p>Written data is durable after a sync or a write-back. Creating, renaming, resizing and deleting a file are durable
 * at once, and so are writes to a memory mapping. The whole folder, or a folder in it, can fail or fill up.
 */
public final class Disk {
  public static final String IO_ERROR = "Input/output error";
  public static final String NO_SPACE = "No space left on device (simulated)"; // a real one ends the play
  /** An absolute path that begins with this link is the same in every play, whatever the working directory is. */
  public static final String CWD_LINK = "/proc/self/cwd/";

  // Linux's defaults of vm.dirty_expire_centisecs and vm.dirty_writeback_centisecs
  private static final long DIRTY_EXPIRE = 30 * SECOND;
  private static final long WRITEBACK_INTERVAL = 5 * SECOND;
  private static final long SYNC_TIME = 100 * MICROSECOND;
  // The chances that a power loss keeps all or a prefix of a file's unsynced writes. Otherwise it keeps nothing.
  private static final int PERCENT_KEPT = 20;
  private static final int PERCENT_TORN = 20;

  private final Scheduler scheduler;
  private final Path folder;
  private final Runnable onWrite;
  private final Runnable onChange;
  private final SplittableRandom random;
  // Descriptors and inodes differ between plays, so their values must decide nothing.
  private final Map<Integer, OpenFile> openFiles = new HashMap<>(); // by descriptor
  private final Map<Object, CachedFile> cachedFiles = new LinkedHashMap<>(); // by inode
  private final Set<Path> changedPaths = new HashSet<>();
  private final Waiters blocked = new Waiters();
  private final Map<Path, Volume> volumes = new LinkedHashMap<>(); // the folders that have had a fault
  private final Map<Task, Consumer<Path>> failingTasks = new HashMap<>();
  private boolean hangs;
  private long writeDelay;
  private long writeJitter;

  /** `onChange` runs before each write, and also before a file is created, synced, renamed or deleted. */
  public Disk(Scheduler scheduler, Path folder, Runnable onWrite, Runnable onChange) {
    this.scheduler = scheduler;
    this.folder = folder.toAbsolutePath().normalize();
    this.onWrite = onWrite;
    this.onChange = onChange;
    random = scheduler.newRandom();
    scheduler.after(random.nextLong(WRITEBACK_INTERVAL), this::writeBack);
  }

  public boolean contains(Path path) {
    return resolved(path).startsWith(folder);
  }

  /** Notes that the process is about to write, create, rename or delete this file or folder. */
  public void noteChange(Path path) {
    changedPaths.add(path);
    onChange.run();
  }

  /** Later writes to the open files of a renamed folder are changes of their new paths. */
  public void noteRename(Path from, Path to) {
    Path source = resolved(from);
    Path target = resolved(to);
    for (OpenFile file : openFiles.values()) file.followRename(source, target);
  }

  /** Returns the paths that were noted since the last call, relative to the parent of the disk's folder. */
  public Set<Path> takeChanges() {
    Set<Path> paths = new HashSet<>();
    for (Path path : changedPaths) paths.add(folder.getParent().relativize(resolved(path)));
    changedPaths.clear();
    return paths;
  }

  /** A failed folder keeps all its data, but answers every access with an I/O error. */
  public void setFailed(Path part, boolean failed) {
    Volume volume = volumeAt(part);
    for (CachedFile cached : cachedFiles.values()) {
      if (failed && volume.contains(cached.path)) cached.makeDurable();
    }
    volume.hasFailed = failed;
    blocked.wakeAll();
  }

  /** A full folder gives out only the blocks that are freed in it. */
  public void setFull(Path part, boolean full) {
    volumeAt(part).setFull(full);
  }

  /** Whether a fault of that folder has given the current process an error. */
  public boolean hasRefused(Path part) {
    return volumeAt(part).hasRefused;
  }

  /** Only that task's next operation fails. `onError` gets its path, relative to the parent of the disk's folder. */
  public void failNextOperation(Task task, Consumer<Path> onError) {
    failingTasks.merge(task, onError, Consumer::andThen);
  }

  /** The caller must report an I/O error if this returns true. */
  public boolean refusesAccess(Path path) {
    if (!failingTasks.isEmpty() && failingTasks.containsKey(Baton.task()) && contains(path)) {
      failingTasks.remove(Baton.task()).accept(folder.getParent().relativize(resolved(path)));
      return true;
    }
    return refuses(path, volume -> volume.hasFailed);
  }

  /** The caller must report a lack of space if this returns true. */
  public boolean refusesNewFolder(Path path) {
    return refuses(path, volume -> volume.isFull() && !Files.exists(path) && !volume.hasRoomFor(1));
  }

  /** While a disk hangs, writes and syncs block, and nothing is written back. */
  public void setHangs(boolean hanging) {
    hangs = hanging;
    blocked.wakeAll();
  }

  /** Each write takes `mean`, give or take `jitter`. */
  public void setWriteDelay(long mean, long jitter) {
    writeDelay = mean;
    writeJitter = jitter;
  }

  public void flush() {
    cachedFiles.values().forEach(CachedFile::makeDurable);
  }

  /**
   * Drops the page cache. The disk's process must not run again.
   *
   * @param tearsWrites whether the kernel may have written back some of a file already. As with ext4's data=ordered,
   *     a file then never has a byte that was not written. Unlike there, its data can end inside a block.
   */
  public void losePower(boolean tearsWrites) {
    for (CachedFile cached : cachedFiles.values()) {
      if (!cached.isDirty()) continue;
      int percent = tearsWrites ? random.nextInt(100) : 100;
      if (percent < PERCENT_KEPT) {
        cached.makeDurable();
      } else if (percent < PERCENT_KEPT + PERCENT_TORN) {
        Baton.withoutHooks(() -> cached.tearWrites(random));
      } else {
        Baton.withoutHooks(cached::undoWrites);
      }
    }
  }

  /** Notes that the process has just opened a file or a folder of this disk. */
  public void opened(Path path, FileDescriptor descriptor, FileChannel channel, OpenFile.Mode mode) {
    if (mode != OpenFile.Mode.READ) noteChange(path);
    Baton.withoutHooks(() -> {
      Object inode = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      if (mode == OpenFile.Mode.WRITE && !cachedFiles.containsKey(inode)) cachedFiles.put(inode, new CachedFile(path));
      openFiles.put(numberOf(descriptor), new OpenFile(this, path, channel, inode, mode));
    });
  }

  /** Returns null if the descriptor is not an open file of this disk. */
  public OpenFile find(FileDescriptor descriptor) {
    OpenFile file = openFiles.get(numberOf(descriptor));
    return file != null && file.channel.isOpen() ? file : null;
  }

  /** Releases the descriptors and locks of a process that has ended. The page cache stays. */
  public void closeFiles() {
    for (OpenFile file : openFiles.values()) Baton.withoutHooks(file.channel::close);
    openFiles.clear();
    failingTasks.clear();
    for (Volume volume : volumes.values()) volume.hasRefused = false;
  }

  static Path resolved(Path path) {
    String text = path.toString();
    return (text.startsWith(CWD_LINK) ? Path.of(text.substring(CWD_LINK.length())) : path).toAbsolutePath().normalize();
  }

  CachedFile cachedFile(Object inode) {
    return cachedFiles.get(inode);
  }

  void requireWorking(Path path) throws IOException {
    if (refusesAccess(path)) throw new IOException(IO_ERROR);
  }

  boolean isFull(Path path) {
    return find(path, Volume::isFull) != null;
  }

  void requireRoom(Path path, long blocks) throws IOException {
    if (refuses(path, volume -> !volume.hasRoomFor(blocks))) throw new IOException(NO_SPACE);
  }

  void awaitWrite(Path path) throws IOException {
    if (writeDelay > 0) Baton.task().delay(writeDelay + Baton.task().random().nextLong(-writeJitter, writeJitter + 1));
    awaitResponse(path);
    noteChange(path);
    onWrite.run();
  }

  /** The data is durable before the thread waits, so an observer who sees a synced write can rely on it. */
  void sync(Path path, Object inode) throws IOException {
    awaitResponse(path);
    onChange.run();
    if (cachedFiles.containsKey(inode)) cachedFiles.get(inode).makeDurable();
    Baton.task().delay(SYNC_TIME);
  }

  private void awaitResponse(Path path) throws IOException {
    blocked.await(() -> !hangs || find(path, volume -> volume.hasFailed) != null);
    requireWorking(path);
  }

  private Volume volumeAt(Path part) {
    return volumes.computeIfAbsent(resolved(part), Volume::new);
  }

  private Volume find(Path path, Predicate<Volume> hasFault) {
    for (Volume volume : volumes.values()) {
      if ((volume.hasFailed || volume.isFull()) && volume.contains(path) && hasFault.test(volume)) return volume;
    }
    return null;
  }

  private boolean refuses(Path path, Predicate<Volume> hasFault) {
    Volume volume = find(path, hasFault);
    if (volume != null) volume.hasRefused = true;
    return volume != null;
  }

  private void writeBack() {
    for (CachedFile cached : cachedFiles.values()) {
      if (!hangs && scheduler.now() - cached.dirtySince() >= DIRTY_EXPIRE) cached.makeDurable();
    }
    forgetUnusedFiles();
    scheduler.after(WRITEBACK_INTERVAL, this::writeBack);
  }

  private void forgetUnusedFiles() {
    openFiles.values().removeIf(file -> !file.channel.isOpen());
    Set<Object> unused = new HashSet<>(cachedFiles.keySet());
    for (OpenFile file : openFiles.values()) unused.remove(file.inode);
    unused.removeIf(inode -> cachedFiles.get(inode).isDirty());
    for (Object inode : unused) Baton.withoutHooks(cachedFiles.remove(inode)::close);
  }

  private static int numberOf(FileDescriptor descriptor) {
    return SharedSecrets.getJavaIOFileDescriptorAccess().get(descriptor);
  }
}
