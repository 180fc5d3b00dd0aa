package fencepost.rewrite;

import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ResolvedModule;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.ClassWriter;
import jdk.internal.org.objectweb.asm.tree.ClassNode;

/**
 * `ImageBuilder RUNTIME WORK IMAGE` makes a copy of the running JDK whose java.base has the hooks and the compiled
 * runtime. WORK is an empty folder. `java -XXaltjvm=IMAGE/lib/server` runs the copy.
 *
 * <p>--patch-module would be simpler, but it turns off class data sharing, which makes each play slower.
 */
public final class ImageBuilder {
  private static final List<String> MODULES = List.of(
      "java.se", "jdk.crypto.ec", "jdk.management", "jdk.net", "jdk.security.auth", "jdk.unsupported");
  private static final Pattern MADE_BY_JLINK = Pattern.compile(
      "jdk/internal/module/SystemModules\\$.*|java/lang/invoke/BoundMethodHandle\\$Species_(?!L\\.).*");

  private final Path runtime;
  private final JdkRewriter rewriter;
  private final Set<String> unseenTargets;

  private ImageBuilder(Path runtime) throws IOException {
    this.runtime = runtime;
    HookTable hooks = new HookTable(runtime);
    rewriter = new JdkRewriter(hooks);
    unseenTargets = new HashSet<>(hooks.bodyHooks().keySet());
  }

  public static void main(String[] arguments) throws IOException {
    Path modules = Files.createDirectory(Path.of(arguments[1], "modules"));
    Path linked = Path.of(arguments[1], "linked");
    new ImageBuilder(Path.of(arguments[0])).writeModules(modules);
    ToolProvider jlink = ToolProvider.findFirst("jlink").orElseThrow(() -> new IOException("this JDK lacks jlink"));
    int exitCode = jlink.run(System.out, System.err,
        "--module-path", modules.toString(), "--add-modules", String.join(",", MODULES), "--output", linked.toString());
    if (exitCode != 0) System.exit(exitCode);
    assemble(linked, Path.of(arguments[2]));
  }

  /** Takes the classes from the running JDK, because not every JDK comes with its jmods. */
  private void writeModules(Path folder) throws IOException {
    Configuration needed = Configuration.empty().resolve(ModuleFinder.ofSystem(), ModuleFinder.of(), MODULES);
    for (ResolvedModule module : needed.modules()) {
      boolean isBase = module.name().equals("java.base");
      try (ModuleReader reader = module.reference().open();
          JarWriter jar = new JarWriter(folder.resolve(module.name() + ".jar"))) {
        for (String name : reader.list().toList()) {
          if (MADE_BY_JLINK.matcher(name).matches()) continue;
          byte[] content = reader.open(name).orElseThrow().readAllBytes();
          jar.add(name, isBase ? changed(name, content) : content);
        }
        if (!isBase) continue;
        for (String name : JarWriter.namesIn(runtime)) jar.add(name, Files.readAllBytes(runtime.resolve(name)));
      }
    }
    if (!unseenTargets.isEmpty()) throw new IllegalStateException("this JDK lacks the classes " + unseenTargets);
  }

  private byte[] changed(String file, byte[] content) throws IOException {
    if (file.equals("module-info.class")) return withRuntimePackages(content);
    if (!file.endsWith(".class")) return content;
    String name = file.substring(0, file.lastIndexOf('.'));
    unseenTargets.remove(name);
    return rewriter.rewrite(name, content);
  }

  private byte[] withRuntimePackages(byte[] moduleInfo) throws IOException {
    ClassReader reader = new ClassReader(moduleInfo);
    ClassNode type = new ClassNode();
    reader.accept(type, 0);
    type.attrs.removeIf(attribute -> attribute.type.equals("ModuleHashes")); // these are the hashes of the jmods
    for (Path folder : entriesOf(runtime.resolve("fencepost"))) {
      String name = runtime.relativize(folder).toString();
      type.module.visitPackage(name);
      type.module.visitExport(name, 0);
    }
    ClassWriter writer = new ClassWriter(reader, 0); // keeps the constant pool, to which the other attributes refer
    type.accept(writer);
    return writer.toByteArray();
  }

  /** The JVM finds its classes beside its own real path, so it is copied. Links serve for the JDK's other files. */
  private static void assemble(Path linked, Path image) throws IOException {
    Path home = Path.of(System.getProperty("java.home"));
    Path jvm = Path.of("lib", "server", System.mapLibraryName("jvm"));
    Files.createDirectories(image.resolve(jvm).getParent());
    Files.copy(home.resolve(jvm), image.resolve(jvm));
    Files.move(linked.resolve("lib/modules"), image.resolve("lib/modules"));
    Files.createSymbolicLink(image.resolve("conf"), home.resolve("conf"));
    for (Path entry : entriesOf(home.resolve("lib"))) {
      Path link = image.resolve(home.relativize(entry));
      if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) Files.createSymbolicLink(link, entry);
    }
  }

  private static List<Path> entriesOf(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }
}
