package fencepost.junit;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A file of objects that one JVM writes for the other. Each is flushed at once, because a play can end at any time. */
final class Journal {
  private final ObjectOutputStream out;

  Journal(Path file) throws IOException {
    out = new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    out.flush();
  }

  void add(Serializable entry) {
    try {
      out.writeObject(entry);
      out.flush();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  void close() throws IOException {
    out.close();
  }

  /** A missing file has no entries. */
  static <T> List<T> read(Path file, Class<T> type) throws IOException {
    List<T> entries = new ArrayList<>();
    if (!Files.exists(file)) return entries;
    try (ObjectInputStream in = new ObjectInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      in.setObjectInputFilter(ObjectInputFilter.Config.createFilter("fencepost.junit.*;java.lang.*;java.util.*;!*"));
      while (true) entries.add(type.cast(in.readObject()));
    } catch (EOFException end) {
      return entries;
    } catch (ClassNotFoundException error) {
      throw new IOException(file + " is damaged", error);
    }
  }
}
