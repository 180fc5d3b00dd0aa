package fencepost.loading;

import fencepost.scheduler.Baton;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Puts calls of PlaceHooks into methods of the servers' classes.
 *
 * <p>The JVM redefines those classes for one play. A changed class path would instead need a new archive for class data
 * sharing for each set of places.
 */
public final class Probes {
  /**
   * A probe at an entry precedes the monitor of a synchronized method, and one at an exit follows its release. An
   * exception passes no probe.
   *
   * @param owner the binary name of the class
   */
  public record Probe(int number, String owner, String method, String descriptor, boolean isExit) {}

  private Probes() {}

  /**
   * Replaces all probes of the classes that `probes` names. A method that is running keeps its old code until it
   * returns.
   */
  public static void install(ClassLoader loader, List<Probe> probes) {
    Map<String, List<Probe>> byOwner = new LinkedHashMap<>();
    for (Probe probe : probes) byOwner.computeIfAbsent(probe.owner, owner -> new ArrayList<>()).add(probe);
    JvmAgent.instrumentation();
    Baton.withoutHooks(() -> {
      try {
        List<ClassDefinition> definitions = new ArrayList<>();
        for (Map.Entry<String, List<Probe>> each : byOwner.entrySet()) {
          byte[] code = withProbes(loader, each.getKey(), each.getValue());
          definitions.add(new ClassDefinition(Class.forName(each.getKey(), false, loader), code));
        }
        JvmAgent.instrumentation().redefineClasses(definitions.toArray(new ClassDefinition[0]));
      } catch (ClassNotFoundException | UnmodifiableClassException error) {
        throw new IllegalArgumentException("one of " + byOwner.keySet() + " cannot have a place", error);
      }
    });
  }

  private static byte[] withProbes(ClassLoader loader, String owner, List<Probe> probes) throws IOException {
    ClassNode type = new ClassNode();
    try (InputStream file = loader.getResourceAsStream(owner.replace('.', '/') + ".class")) {
      new ClassReader(file).accept(type, 0);
    }
    for (MethodNode method : type.methods) {
      if ((method.access & Opcodes.ACC_BRIDGE) != 0) continue; // its call would count twice
      for (Probe probe : probes) {
        if (probe.method.equals(method.name) && probe.descriptor.equals(method.desc)) insert(probe, method);
      }
    }
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    return writer.toByteArray();
  }

  private static void insert(Probe probe, MethodNode method) {
    method.maxStack++;
    if (!probe.isExit) {
      method.instructions.insert(callOf(probe));
      return;
    }
    for (AbstractInsnNode each : method.instructions.toArray()) {
      boolean isReturn = each.getOpcode() >= Opcodes.IRETURN && each.getOpcode() <= Opcodes.RETURN;
      if (isReturn) method.instructions.insertBefore(each, callOf(probe));
    }
  }

  private static InsnList callOf(Probe probe) {
    InsnList code = new InsnList();
    code.add(new LdcInsnNode(probe.number));
    code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, "fencepost/hooks/PlaceHooks", "reach", "(I)V"));
    return code;
  }
}
