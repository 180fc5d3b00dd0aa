package fencepost.rewrite;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.ClassWriter;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;

/**
 * `OverlayBuilder RUNTIME OVERLAY ENTRY...` rewrites the classes of a class path. The jar OVERLAY gets each class that
 * needs a hook, and all files of the entries that are folders. It belongs before the other jars on the class path.
 */
public final class OverlayBuilder {
  private static final int VERSION_OFFSET = 6; // of a class file's major version
  private static final int NEWEST_VERSION = Runtime.version().feature() + 44;

  private final CallRewriter calls;
  private final JarWriter overlay;
  private final Set<String> seen = new HashSet<>(); // an earlier entry hides a later one

  private OverlayBuilder(CallRewriter calls, JarWriter overlay) {
    this.calls = calls;
    this.overlay = overlay;
  }

  public static void main(String[] arguments) throws IOException {
    List<Path> entries = Arrays.stream(arguments).skip(2).map(Path::of).toList();
    List<URL> urls = new ArrayList<>();
    for (Path entry : entries) urls.add(entry.toUri().toURL());
    try (URLClassLoader classFiles = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        JarWriter overlay = new JarWriter(Path.of(arguments[1]))) {
      CallRewriter calls = new CallRewriter(new HookTable(Path.of(arguments[0])), classFiles);
      OverlayBuilder builder = new OverlayBuilder(calls, overlay);
      for (Path entry : entries) {
        if (Files.isDirectory(entry)) {
          builder.addFolder(entry);
        } else {
          builder.addJar(entry);
        }
      }
    }
  }

  private void addFolder(Path folder) throws IOException {
    for (String name : JarWriter.namesIn(folder)) {
      if (seen.contains(name)) continue;
      seen.add(name);
      byte[] content = Files.readAllBytes(folder.resolve(name));
      overlay.add(name, name.endsWith(".class") ? rewrite(name, content) : content);
    }
  }

  private void addJar(Path path) throws IOException {
    try (JarFile jar = new JarFile(path.toFile(), false, JarFile.OPEN_READ, Runtime.version())) {
      for (JarEntry entry : jar.versionedStream().toList()) {
        String name = entry.getName();
        if (!name.endsWith(".class") || name.startsWith("META-INF/") || seen.contains(name)) continue;
        seen.add(name);
        byte[] original = jar.getInputStream(entry).readAllBytes();
        byte[] rewritten = rewrite(name, original);
        if (rewritten != original) overlay.add(name, rewritten);
      }
    }
  }

  /** Returns the same array if the class needs no change, or if it is too new for the JVM to load. */
  private byte[] rewrite(String name, byte[] original) throws IOException {
    ClassNode type = new ClassNode();
    try {
      if (ByteBuffer.wrap(original).getChar(VERSION_OFFSET) > NEWEST_VERSION) return original;
      new ClassReader(original).accept(type, 0);
    } catch (IllegalArgumentException | IndexOutOfBoundsException error) {
      throw new IOException(name + " is not a valid class file", error);
    }
    // A finalizer would run outside the scheduler, and Java does not promise to run any.
    boolean isChanged = type.methods.removeIf(method -> method.name.equals("finalize") && method.desc.equals("()V"));
    for (MethodNode method : type.methods) {
      isChanged |= calls.redirect(method);
      isChanged |= MonitorRewriter.replaceMonitors(type, method);
    }
    if (!isChanged) return original;
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    return writer.toByteArray();
  }
}
