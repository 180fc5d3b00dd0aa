package old;

import fencepost.junit.FencepostTest;

/** Must fail with the name of the old tool. */
class MethodTest {
  @FencepostTest
  void method() {}
}
