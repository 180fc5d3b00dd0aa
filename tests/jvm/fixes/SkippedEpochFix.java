package fixes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.ClassWriter;
import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.InsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;
import jdk.internal.org.objectweb.asm.tree.VarInsnNode;

/**
 * `SkippedEpochFix FOLDER` writes a copy of a class of Kafka 4.4, which must be on the class path. In the copy, a
 * leader forgets its followers' log end offsets in every new epoch, as if `isNewLeader` were always true.
 */
public final class SkippedEpochFix {
  private static final String REPLICA = "org/apache/kafka/server/replica/Replica";
  private static final int IS_NEW_LEADER = 5; // the slot after `this` and two longs

  private SkippedEpochFix() {}

  public static void main(String[] arguments) throws IOException {
    ClassNode type = new ClassNode();
    new ClassReader(REPLICA).accept(type, 0);
    MethodNode reset = type.methods.stream().filter(each -> each.name.equals("resetReplicaState")).findAny().get();
    reset.instructions.insert(new VarInsnNode(Opcodes.ISTORE, IS_NEW_LEADER));
    reset.instructions.insert(new InsnNode(Opcodes.ICONST_1));
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    Path copy = Path.of(arguments[0], REPLICA + ".class");
    Files.createDirectories(copy.getParent());
    Files.write(copy, writer.toByteArray());
  }
}
