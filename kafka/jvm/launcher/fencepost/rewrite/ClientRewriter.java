package fencepost.rewrite;

import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Puts ClientHooks into the Kafka clients of an application, also into shaded ones. No change needs a new frame. */
final class ClientRewriter {
  private static final String PRODUCER = "kafka/clients/producer/KafkaProducer";
  private static final String CONSUMER = "kafka/clients/consumer/KafkaConsumer";
  private static final List<String> CONFIGS = List.of("kafka/clients/producer/ProducerConfig",
      "kafka/clients/consumer/ConsumerConfig", "kafka/clients/admin/AdminClientConfig");
  private static final String OBJECT = "Ljava/lang/Object;";
  private static final String CONFIG_FIELD = "fencepost$config"; // a consumer does not keep its config
  private static final int ADDED_STACK = 4;

  private ClientRewriter() {}

  static boolean knows(String name) {
    return name.endsWith(PRODUCER) || name.endsWith(CONSUMER) || isConfig(name);
  }

  /** Returns whether the class has changed. */
  static boolean rewrite(ClassNode type) {
    if (!knows(type.name)) return false;
    if (type.name.endsWith(CONSUMER)) {
      int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC;
      type.fields.add(new FieldNode(access, CONFIG_FIELD, OBJECT, null, null));
    }
    for (MethodNode method : type.methods) {
      method.maxStack += ADDED_STACK;
      if (type.name.endsWith(PRODUCER)) {
        // A mock or a spy would see another argument if `send` itself replaced the callback.
        if (method.name.equals("doSend")) wrapCallback(type, method);
        continue;
      }
      for (AbstractInsnNode each : method.instructions.toArray()) {
        if (each.getOpcode() == Opcodes.RETURN && method.name.equals("<init>")) {
          method.instructions.insertBefore(each, afterConstructor(type, method));
        } else if (each.getOpcode() == Opcodes.ARETURN && isPublicPoll(method)) {
          method.instructions.insertBefore(each, afterPoll(type));
        }
      }
    }
    return true;
  }

  private static boolean isConfig(String name) {
    for (String config : CONFIGS) {
      if (name.endsWith(config)) return true;
    }
    return false;
  }

  private static boolean isPublicPoll(MethodNode method) {
    return method.name.equals("poll") && (method.access & Opcodes.ACC_PUBLIC) != 0;
  }

  private static void wrapCallback(ClassNode type, MethodNode method) {
    FieldNode config = type.fields.stream().filter(each -> each.desc.endsWith("/ProducerConfig;")).findFirst()
        .orElseThrow(() -> new IllegalStateException(type.name + " does not keep its ProducerConfig"));
    Type callback = Type.getArgumentTypes(method.desc)[1];
    InsnList code = new InsnList();
    code.add(new VarInsnNode(Opcodes.ALOAD, 0));
    code.add(new FieldInsnNode(Opcodes.GETFIELD, type.name, config.name, config.desc));
    code.add(new VarInsnNode(Opcodes.ALOAD, 1));
    code.add(new VarInsnNode(Opcodes.ALOAD, 2));
    code.add(new LdcInsnNode(callback));
    code.add(hook("sending", "(" + OBJECT.repeat(3) + "Ljava/lang/Class;)" + OBJECT));
    code.add(new TypeInsnNode(Opcodes.CHECKCAST, callback.getInternalName()));
    code.add(new VarInsnNode(Opcodes.ASTORE, 2));
    method.instructions.insert(code);
  }

  private static InsnList afterConstructor(ClassNode type, MethodNode method) {
    InsnList code = new InsnList();
    Type[] parameters = Type.getArgumentTypes(method.desc);
    if (isConfig(type.name)) {
      code.add(new VarInsnNode(Opcodes.ALOAD, 0));
      code.add(hook("configured", "(" + OBJECT + ")V"));
    } else if (parameters.length > 0 && parameters[0].getDescriptor().endsWith("/ConsumerConfig;")) {
      code.add(new VarInsnNode(Opcodes.ALOAD, 0));
      code.add(new VarInsnNode(Opcodes.ALOAD, 1));
      code.add(new FieldInsnNode(Opcodes.PUTFIELD, type.name, CONFIG_FIELD, OBJECT));
    }
    return code;
  }

  private static InsnList afterPoll(ClassNode type) {
    InsnList code = new InsnList();
    code.add(new InsnNode(Opcodes.DUP));
    code.add(new VarInsnNode(Opcodes.ALOAD, 0));
    code.add(new FieldInsnNode(Opcodes.GETFIELD, type.name, CONFIG_FIELD, OBJECT));
    code.add(hook("polled", "(" + OBJECT + OBJECT + ")V"));
    return code;
  }

  private static MethodInsnNode hook(String name, String descriptor) {
    return new MethodInsnNode(Opcodes.INVOKESTATIC, "fencepost/hooks/ClientHooks", name, descriptor);
  }
}
