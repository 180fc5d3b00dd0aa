package fencepost.junit;

import java.util.Set;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;

/** A class, a method or an invocation with the names, the source and the tags that Jupiter has given it. */
final class MirroredNode extends AbstractTestDescriptor {
  private final Type type;
  private final Set<TestTag> tags;
  private final String reportingName;

  MirroredNode(TestDescriptor original, Type type) {
    super(original.getUniqueId(), original.getDisplayName(), original.getSource().orElse(null));
    this.type = type;
    tags = original.getTags();
    reportingName = original.getLegacyReportingName();
  }

  /** Jupiter has registered this subject inside a play. */
  MirroredNode(Outcome.Subject subject, TestDescriptor parent) {
    super(parent.getUniqueId().append(UniqueId.parse(subject.id()).getLastSegment()), subject.name(),
        parent.getSource().orElse(null));
    type = subject.isTest() ? Type.TEST : Type.CONTAINER;
    tags = parent.getTags();
    reportingName = subject.reportingName();
  }

  @Override
  public Type getType() {
    return type;
  }

  /** The launcher would otherwise prune a template or a factory, which has no children yet. */
  @Override
  public boolean mayRegisterTests() {
    return type == Type.CONTAINER && getSource().orElse(null) instanceof MethodSource;
  }

  @Override
  public Set<TestTag> getTags() {
    return tags;
  }

  @Override
  public String getLegacyReportingName() {
    return reportingName;
  }
}
