package gated;

import fencepost.junit.FencepostCluster;
import fencepost.junit.FencepostTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.condition.OS;

/** Only `enabled` needs the program. */
class GatedTest {
  @EnabledOnOs(OS.WINDOWS)
  @FencepostTest
  void os() {}

  @EnabledIfEnvironmentVariable(named = "ABSENT", matches = ".*")
  @FencepostTest
  void variable() {}

  @EnabledIfSystemProperty(named = "java.version", matches = ".*")
  @EnabledIfSystemProperty(named = "absent", matches = ".*")
  @FencepostTest
  void properties() {}

  @EnabledForJreRange(max = JRE.JAVA_18)
  @FencepostTest
  void release() {}

  @DisabledOnOs(OS.WINDOWS)
  @FencepostTest
  void enabled() {}

  @Nested
  @FencepostCluster
  @EnabledOnOs(OS.WINDOWS)
  class Whole {
    @Test
    void ofClass() {}
  }
}
