package fencepost.junit;

import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;

/** Fails in place of a class's tests that Jupiter does not know, and that would otherwise run beside no cluster. */
final class RefusedClass extends AbstractTestDescriptor {
  private final String reason;

  RefusedClass(UniqueId engine, Class<?> type, String reason) {
    super(engine.append("refused-class", type.getName()), type.getSimpleName(), ClassSource.from(type));
    this.reason = reason;
  }

  String reason() {
    return reason;
  }

  @Override
  public Type getType() {
    return Type.TEST;
  }
}
