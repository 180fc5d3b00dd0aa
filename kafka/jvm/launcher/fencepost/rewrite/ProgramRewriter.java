package fencepost.rewrite;

import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** Puts one class that is not a part of the JDK on the virtual clock. */
public final class ProgramRewriter {
  private static final int VERSION_OFFSET = 6; // of a class file's major version
  private static final int NEWEST_VERSION = Runtime.version().feature() + 44;
  // LibraryRewriter and ApplicationRewriter change classes with these prefixes.
  private static final List<String> KNOWN_LIBRARIES = List.of("org/rocksdb/", "org/apache/log4j/",
      "org/apache/logging/log4j/core/Logger", "ch/qos/logback/classic/Logger", "org/slf4j/",
      ApplicationRewriter.MAP_OF_MOCKS);

  private final HookTable hooks;

  /** `runtime` is the folder of the compiled runtime. */
  public ProgramRewriter(Path runtime) throws IOException {
    hooks = new HookTable(runtime);
  }

  public boolean mayHaveHook(String methodName) {
    return !hooks.callHooks(methodName).isEmpty();
  }

  /** Returns the hook that replaces the calls of this method, or null. */
  public Method hookOf(Method method) {
    for (HookTable.Row row : hooks.callHooks(method.getName())) {
      if (!row.owner().equals(Type.getInternalName(method.getDeclaringClass()))) continue;
      if (!row.fits(Type.getMethodDescriptor(method), Modifier.isStatic(method.getModifiers()))) continue;
      try {
        Class<?>[] parameters = MethodType.fromMethodDescriptorString(row.hook().getDesc(), null).parameterArray();
        return Class.forName(row.hook().getOwner().replace('/', '.')).getMethod(row.hook().getName(), parameters);
      } catch (ReflectiveOperationException error) {
        throw new IllegalStateException(error);
      }
    }
    return null;
  }

  static boolean isTooNew(byte[] file) {
    return ByteBuffer.wrap(file).getChar(VERSION_OFFSET) > NEWEST_VERSION;
  }

  /** Returns null if the JVM will refuse the file, because it is too new or not a class. */
  static ClassReader readerOf(byte[] file) {
    try {
      return isTooNew(file) ? null : new ClassReader(file);
    } catch (IllegalArgumentException | IndexOutOfBoundsException error) {
      return null;
    }
  }

  /** Makes the changes that the classes of all processes need. Returns whether there was any. */
  static boolean virtualize(ClassNode type, CallRewriter calls) {
    // A finalizer would run outside the scheduler, and Java does not promise to run any.
    boolean isChanged = type.methods.removeIf(method -> method.name.equals("finalize") && method.desc.equals("()V"));
    for (MethodNode method : type.methods) {
      isChanged |= calls.redirect(method);
      isChanged |= MonitorRewriter.replaceMonitors(type, method);
    }
    return isChanged;
  }

  /** Returns null if this class of an application needs no change. The loader provides the files of its callees. */
  byte[] rewrite(ClassReader file, ClassLoader callees) {
    try {
      if (!isOfKnownLibrary(file.getClassName()) && !new ClassScan(file).mayNeedChange(hooks)) return null;
    } catch (IndexOutOfBoundsException truncated) {
      return null; // the JVM throws a ClassFormatError
    }
    ClassNode type = new ClassNode();
    file.accept(type, 0);
    boolean isChanged = LibraryRewriter.rewrite(type) | virtualize(type, new CallRewriter(hooks, callees));
    isChanged |= ClientRewriter.rewrite(type);
    for (MethodNode method : type.methods) isChanged |= ApplicationRewriter.rewrite(type, method);
    if (!isChanged) return null;
    ClassWriter writer = new ClassWriter(file, 0); // keeps the constant pool, to which unknown attributes refer
    type.accept(writer);
    return writer.toByteArray();
  }

  /** Returns a class file with only what CallRewriter reads of a callee. */
  byte[] declarationOf(ClassReader file) {
    ClassNode type = new ClassNode();
    file.accept(type, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
    ClassWriter writer = new ClassWriter(0);
    writer.visit(type.version, type.access, type.name, null, type.superName, null);
    for (MethodNode method : type.methods) {
      if (hooks.callHooks(method.name).isEmpty()) continue;
      writer.visitMethod(method.access, method.name, method.desc, null, null);
    }
    return writer.toByteArray();
  }

  private static boolean isOfKnownLibrary(String name) {
    for (String prefix : KNOWN_LIBRARIES) {
      if (name.startsWith(prefix)) return true;
    }
    return ClientRewriter.knows(name);
  }
}
