package fencepost.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The part of one file that is only in the page cache. Writes go to the real file at once, and this class keeps what is
 * needed to undo them. It has its own descriptor, so the file may be closed or renamed. Call it without the hooks.
 */
final class CachedFile {
  private record Overwrite(long position, byte[] oldBytes) {}

  private final RandomAccessFile file;
  private final Deque<Overwrite> overwrites = new ArrayDeque<>(); // the newest first
  private boolean isDirty;
  private long dirtySince;
  private long durableLength;

  CachedFile(Path path) throws IOException {
    file = new RandomAccessFile(path.toFile(), "rw");
  }

  boolean isDirty() {
    return isDirty;
  }

  long dirtySince() {
    return dirtySince;
  }

  void beforeWrite(long position, long count, long now) throws IOException {
    if (!isDirty) {
      isDirty = true;
      dirtySince = now;
      durableLength = Long.MAX_VALUE;
    }
    durableLength = Math.min(durableLength, file.length()); // a truncation is durable at once
    if (position >= durableLength) return;
    byte[] oldBytes = new byte[Math.toIntExact(Math.min(count, durableLength - position))];
    file.seek(position);
    file.readFully(oldBytes);
    overwrites.push(new Overwrite(position, oldBytes));
  }

  void makeDurable() {
    isDirty = false;
    overwrites.clear();
  }

  void undoWrites() throws IOException {
    if (!isDirty) return;
    long length = Math.min(durableLength, file.length());
    for (Overwrite overwrite : overwrites) {
      file.seek(overwrite.position);
      file.write(overwrite.oldBytes);
    }
    file.setLength(length);
    makeDurable();
  }

  void close() throws IOException {
    file.close();
  }
}
