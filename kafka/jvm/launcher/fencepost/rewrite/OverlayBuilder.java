package fencepost.rewrite;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.ClassWriter;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;

/**
 * `OverlayBuilder RUNTIME CLASS_PATH (ENTRY OVERLAY)...` rewrites entries of a class path. Each jar OVERLAY gets all
 * classes of its entry, and the other files too if the entry is a folder. The overlays belong before the original jars.
 */
public final class OverlayBuilder {
  private static final int VERSION_OFFSET = 6; // of a class file's major version
  private static final int NEWEST_VERSION = Runtime.version().feature() + 44;

  private final CallRewriter calls;

  private OverlayBuilder(CallRewriter calls) {
    this.calls = calls;
  }

  public static void main(String[] arguments) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : arguments[1].split(File.pathSeparator)) urls.add(Path.of(entry).toUri().toURL());
    ClassLoader platform = ClassLoader.getPlatformClassLoader();
    try (URLClassLoader classFiles = new URLClassLoader(urls.toArray(URL[]::new), platform)) {
      OverlayBuilder builder = new OverlayBuilder(new CallRewriter(new HookTable(Path.of(arguments[0])), classFiles));
      for (int i = 2; i < arguments.length; i += 2) {
        Path entry = Path.of(arguments[i]);
        try (JarWriter overlay = new JarWriter(Path.of(arguments[i + 1]))) {
          if (Files.isDirectory(entry)) {
            builder.addFolder(entry, overlay);
          } else {
            builder.addJar(entry, overlay);
          }
        }
      }
    }
  }

  /** A framework that scans a package looks for the package's folder in each jar. */
  private void addFolder(Path folder, JarWriter overlay) throws IOException {
    Set<String> parents = new HashSet<>();
    for (String name : JarWriter.namesIn(folder)) {
      for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
        if (parents.add(name.substring(0, slash))) overlay.add(name.substring(0, slash + 1), new byte[0]);
      }
      byte[] content = Files.readAllBytes(folder.resolve(name));
      overlay.add(name, name.endsWith(".class") ? rewrite(name, content) : content);
    }
  }

  private void addJar(Path path, JarWriter overlay) throws IOException {
    try (JarFile jar = new JarFile(path.toFile(), false, JarFile.OPEN_READ, Runtime.version())) {
      overlay.add(JarFile.MANIFEST_NAME, versionsOf(jar.getManifest()));
      Set<String> seen = new HashSet<>();
      for (JarEntry entry : jar.versionedStream().toList()) {
        String name = entry.getName();
        if (!name.endsWith(".class") || name.startsWith("META-INF/") || !seen.add(name)) continue;
        overlay.add(name, rewrite(name, jar.getInputStream(entry).readAllBytes()));
      }
    }
  }

  /** Returns a manifest with only the attributes that Package reports. The original may be null. */
  private static byte[] versionsOf(Manifest original) throws IOException {
    Manifest manifest = new Manifest();
    if (original != null) manifest.getMainAttributes().putAll(original.getMainAttributes());
    manifest.getMainAttributes().keySet().removeIf(key -> !key.toString().matches("(Implementation|Specification)-.*"));
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    manifest.write(text);
    return text.toByteArray();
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
