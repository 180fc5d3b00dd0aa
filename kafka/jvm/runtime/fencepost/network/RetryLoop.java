package fencepost.network;

import static fencepost.scheduler.Nanos.MILLISECOND;

import fencepost.scheduler.Scheduler;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Slows down a client that keeps asking a server without a pause, and learns nothing.
 *
 * <p>Such a loop makes a thousand rounds in a second, and each costs real time. A round is futile if it is quick, if
 * its answer repeats a recent answer, and if the server has not written to its disk meanwhile. After very many futile
 * rounds, the request that follows a futile round waits in the client's host. No number is drawn, so a play without
 * such a loop does not change.
 */
public final class RetryLoop {
  private static final long PAUSE = 10 * MILLISECOND; // a round that takes this long is cheap enough
  private static final long LONGEST_HOLD = 100 * MILLISECOND; // the usual back-off of a client that has one
  private static final int FREE_ROUNDS = 2_000;
  private static final int REMEMBERED_ANSWERS = 32;
  private static final int LONGEST_ANSWER = 1 << 16;
  private static final int REQUEST_ID_BYTES = 4;
  private static final int QUOTED_BYTES = 256;

  private final Host client;
  private final Host server;
  private final Scheduler scheduler;
  private final long pause;
  private final Deque<byte[]> answers = new ArrayDeque<>(); // the newest first
  private boolean isAnswered; // these two concern the latest request
  private boolean hasNews;
  private long sentAt;
  private long diskWritesAtSending;
  private long debt; // a pause for each futile round, less the time that the rounds took
  private long hold;
  private Summary summary; // null before the first hold

  /** `request` is the start of the first request that was held. It is empty for an attempt to connect. */
  public record Summary(InetAddress client, InetAddress server, long from, long until, byte[] request) {}

  RetryLoop(Host client, Host server) {
    this.client = client;
    this.server = server;
    scheduler = client.network.scheduler;
    pause = PAUSE + 2 * scheduler.slowness();
  }

  /** Takes one segment of the server. */
  void noteAnswer(byte[] data) {
    boolean isKnown = false;
    for (byte[] known : answers) isKnown = isKnown || differsOnlyInId(known, data);
    noteOutcome(!isKnown);
    if (isKnown || data.length > LONGEST_ANSWER) return;
    answers.addFirst(data);
    if (answers.size() > REMEMBERED_ANSWERS) answers.removeLast();
  }

  void noteOutcome(boolean isNews) {
    isAnswered = true;
    hasNews |= isNews;
  }

  /** Returns how long this request must wait. The caller calls noteSent when a request that had to wait leaves. */
  long holdOf(byte[] request) {
    if (!isAnswered) return 0; // the round goes on
    long round = scheduler.now() - sentAt;
    boolean isRepeated = !hasNews && round < pause;
    boolean isFutile = isRepeated && server.diskWrites == diskWritesAtSending;
    debt = Math.min(Math.max(debt - round + (isFutile ? pause : 0), 0), 2 * FREE_ROUNDS * pause);
    if (!isRepeated) hold = 0;
    noteSent();
    if (!isFutile || debt < FREE_ROUNDS * pause) return 0;
    hold = Math.min(hold + PAUSE, LONGEST_HOLD);
    noteHold(request);
    return hold;
  }

  void noteSent() {
    isAnswered = false;
    hasNews = false;
    sentAt = scheduler.now();
    diskWritesAtSending = server.diskWrites;
  }

  Summary summary() {
    return summary;
  }

  private void noteHold(byte[] request) {
    if (summary == null) client.network.slowedLoops.add(this);
    long from = summary == null ? scheduler.now() : summary.from();
    byte[] first = summary == null ? request : summary.request();
    byte[] quoted = Arrays.copyOf(first, Math.min(first.length, QUOTED_BYTES));
    summary = new Summary(client.address(), server.address(), from, scheduler.now() + hold, quoted);
  }

  private static boolean differsOnlyInId(byte[] known, byte[] data) {
    if (known.length != data.length) return false;
    int first = Arrays.mismatch(known, data);
    int rest = first < 0 ? data.length : Math.min(first + REQUEST_ID_BYTES, data.length);
    return Arrays.equals(known, rest, known.length, data, rest, data.length);
  }
}
