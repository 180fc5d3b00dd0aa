package fencepost.driver;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Task;

/** What has happened since the driver's last answer. A notice is "KIND ID VALUE", and ends the driver's wait. */
final class Notices {
  private final StringBuilder pending = new StringBuilder();
  private Task waiter;
  private boolean watchesWrites;

  void add(String kind, String id, Object value) {
    pending.append('\t').append(kind).append(' ').append(id).append(' ').append(value);
    if (waiter != null) waiter.wake();
  }

  /** A process with a disk is writing to that disk or to standard output. */
  void serverWrites() {
    if (watchesWrites) add("write", "", "");
    watchesWrites = false;
  }

  /** Lets the machine run until the timeout or the next notice. */
  void await(long timeout, boolean endsAtWrite) {
    waiter = Baton.task();
    watchesWrites = endsAtWrite;
    waiter.await(timeout, () -> !pending.isEmpty());
    waiter = null;
  }

  /** Returns the notices, each after a tab, and forgets them. */
  String take() {
    String text = pending.toString();
    pending.setLength(0);
    return text;
  }
}
