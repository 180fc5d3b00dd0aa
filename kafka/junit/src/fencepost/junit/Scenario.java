package fencepost.junit;

import java.util.concurrent.atomic.AtomicBoolean;

/** Tells the player where the tests of a play begin and end. It lives in the play's JVM. */
final class Scenario {
  private final PlayOrder order;
  private final AtomicBoolean isDrawing = new AtomicBoolean();
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private volatile boolean hasDrawn;
  private volatile boolean hasMethodBegun;
  private volatile boolean skipsRest;
  private volatile Long lastFault; // as System.nanoTime

  Scenario(PlayOrder order) {
    this.order = order;
  }

  PlayOrder order() {
    return order;
  }

  void begin() {
    Player.ask("play " + (order.isOfClass() ? "class " : "method ") + order.limit());
  }

  void beginTest() {
    hasMethodBegun = false;
    isDrawing.set(false);
    Player.askDespiteInterrupt("begin test");
  }

  void beginMethod() {
    hasMethodBegun = true;
    if (order.drawing() == PlayOrder.Drawing.WITH_METHOD) drawFaults();
  }

  void beginDeferredFaults() {
    if (order.drawing() == PlayOrder.Drawing.DEFERRED) drawFaults();
  }

  void inject(String fault) {
    Player.ask(fault);
    lastFault = System.nanoTime();
  }

  void endMethod() {
    // Computing takes no time, so the method has not waited for anything since its fault.
    if (lastFault != null && lastFault == System.nanoTime()) Player.askDespiteInterrupt("idle since fault");
    if (order.isOfClass()) {
      Player.askDespiteInterrupt("end method");
    } else {
      end();
    }
  }

  Findings endTest(boolean hasFailed) {
    return Findings.of(Player.askDespiteInterrupt(hasFailed ? "end test failed" : "end test passed"));
  }

  void end() {
    if (!hasEnded.getAndSet(true)) Player.askDespiteInterrupt("end");
  }

  /** Of the present test. */
  boolean hasMethodBegun() {
    return hasMethodBegun;
  }

  boolean isStillDeferring() {
    return order.drawing() == PlayOrder.Drawing.DEFERRED && !hasDrawn;
  }

  void skipRest() {
    skipsRest = true;
  }

  boolean skipsRest() {
    return skipsRest;
  }

  private void drawFaults() {
    hasDrawn = true;
    if (!isDrawing.getAndSet(true)) Player.ask("draw faults " + order.longestFault());
  }
}
