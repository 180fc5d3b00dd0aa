package fencepost.network;

import static fencepost.scheduler.Nanos.FOREVER;
import static fencepost.scheduler.Nanos.MILLISECOND;

import fencepost.scheduler.Baton;
import fencepost.scheduler.Failure;
import fencepost.scheduler.Nanos;
import fencepost.scheduler.Task;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/** A selector of virtual channels. */
final class VirtualSelector extends AbstractSelector {
  // Linux lets epoll_wait return late by 0.1 % of its timeout, up to 100 ms (select_estimate_accuracy in fs/select.c).
  // Kafka relies on that: NetworkClient waits for exactly the request timeout, and then asks whether more milliseconds
  // than that have passed. A punctual selector makes it wait for a second timeout.
  private static final long SLACK_DIVISOR = 1_000;
  private static final long MOST_SLACK = 100 * MILLISECOND;

  private final Set<Key> keys = new LinkedHashSet<>();
  private final Set<SelectionKey> selected = new LinkedHashSet<>();
  private Task waiter;
  private boolean isWoken;
  private int keysCreated;

  VirtualSelector(SelectorProvider provider) {
    super(provider);
  }

  @Override
  public int select() {
    return select(0);
  }

  @Override
  public int select(long millis) {
    long timeout = Math.min(Nanos.ofTimeout(millis), FOREVER);
    long slack = Math.min(timeout / SLACK_DIVISOR, MOST_SLACK);
    beginSelection();
    waiter.await(timeout + waiter.random().nextLong(slack / 2, slack), this::mustReturn);
    return endSelection();
  }

  @Override
  public int selectNow() {
    beginSelection();
    waiter.notePoll();
    waiter.spin(this::mustReturn);
    return endSelection();
  }

  @Override
  public Set<SelectionKey> keys() {
    requireOpen();
    return Collections.unmodifiableSet(keys);
  }

  @Override
  public Set<SelectionKey> selectedKeys() {
    requireOpen();
    return selected;
  }

  @Override
  public Selector wakeup() {
    isWoken = true;
    wakeIfReady();
    return this;
  }

  @Override
  protected void implCloseSelector() {
    keys.forEach(SelectionKey::cancel);
    wakeup();
  }

  @Override
  protected SelectionKey register(AbstractSelectableChannel channel, int ops, Object attachment) {
    requireOpen();
    Key key = new Key(channel, keysCreated++);
    key.attach(attachment);
    key.readiness.selectors.add(this);
    keys.add(key);
    return key.interestOps(ops);
  }

  void wakeIfReady() {
    if (waiter != null && mustReturn()) waiter.wake();
  }

  private void requireOpen() {
    if (!isOpen()) throw new ClosedSelectorException();
  }

  private boolean mustReturn() {
    if (isWoken || waiter.isInterrupted()) return true;
    for (Key key : keys) {
      if (key.dueOps() != 0) return true;
    }
    return false;
  }

  private void beginSelection() {
    requireOpen();
    if (waiter != null) throw Failure.ofCaller("selects in two threads, which is not simulated");
    waiter = Baton.task();
    for (Key key : keys) key.polled = key.interest;
  }

  private int endSelection() {
    waiter = null;
    isWoken = false;
    for (SelectionKey cancelled : cancelledKeys()) remove((Key) cancelled);
    cancelledKeys().clear();
    int count = 0;
    for (Key key : keys) {
      int due = key.dueOps();
      if (due == 0) continue;
      int known = selected.add(key) ? 0 : key.ready;
      key.ready = known | due;
      if (key.ready != known) count++;
    }
    return count;
  }

  private void remove(Key key) {
    keys.remove(key);
    selected.remove(key);
    key.readiness.selectors.remove(this);
    deregister(key);
  }

  private final class Key extends AbstractSelectionKey {
    private final SelectableChannel channel;
    private final Readiness readiness;
    private final int number;
    private int interest;
    private int polled; // the interest when the selection began; a new interest counts only from the next one
    private int ready;

    Key(SelectableChannel channel, int number) {
      this.channel = channel;
      this.number = number;
      readiness = ((Readiness.Source) channel).readiness();
    }

    @Override
    public SelectionKey interestOps(int ops) {
      requireValid();
      interest = ops;
      return this;
    }

    @Override
    public int interestOps() {
      requireValid();
      return interest;
    }

    @Override
    public int readyOps() {
      requireValid();
      return ready;
    }

    @Override
    public SelectableChannel channel() {
      return channel;
    }

    @Override
    public Selector selector() {
      return VirtualSelector.this;
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return number; // the identity hash is constant
    }

    private int dueOps() {
      return isValid() ? polled & interest & readiness.ops() : 0;
    }

    private void requireValid() {
      if (!isValid()) throw new CancelledKeyException();
    }
  }
}
