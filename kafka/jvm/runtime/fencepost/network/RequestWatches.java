package fencepost.network;

import fencepost.scheduler.Baton;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * Finds the instants at which the user's program writes records or commits, so that a fault can strike exactly there.
 *
 * <p>It reads only what Kafka's protocol guide fixes for all versions: each message begins with its size, a request
 * goes on with its API key, version and correlation id, and an answer with that id.
 */
public final class RequestWatches {
  private static final int PRODUCE = 0;
  private static final int OFFSET_COMMIT = 8;
  private static final int END_TXN = 26;
  private static final int KEY_AT = 4;
  private static final int ID_AT = 8;
  private static final int REQUEST_HEAD = 12;
  private static final int ANSWER_HEAD = 8;

  /**
   * Waits for one write or commit of these hosts, after skipping some. `onMet` gets the client and the server, and runs
   * before the request has left, or when the answer has arrived but no thread has read it.
   */
  public record Watch(List<InetAddress> hosts, boolean isCommit, boolean isAnswer, long skipped,
      BiConsumer<InetAddress, InetAddress> onMet) {}

  private record Sent(int id, boolean isCommit) {}

  private final Map<String, Watch> watches = new LinkedHashMap<>(); // by id

  RequestWatches() {}

  public void add(String id, Watch watch) {
    watches.put(id, watch);
  }

  public void cancel(String id) {
    watches.remove(id);
  }

  Connection connection(InetAddress client, InetAddress server) {
    return new Connection(client, server);
  }

  /** Follows the messages of one connection. */
  final class Connection {
    private final InetAddress client;
    private final InetAddress server;
    private final Queue<Sent> unanswered = new ArrayDeque<>();
    private final ByteBuffer answerHead = ByteBuffer.allocate(ANSWER_HEAD);
    private long unsent; // bytes of the present request
    private long unreceived; // bytes of the present answer, after its head
    private byte[] lastCommit = {};

    private Connection(InetAddress client, InetAddress server) {
      this.client = client;
      this.server = server;
    }

    /** Kafka's client begins a new write for each request. The calling thread may stop here for good. */
    void beforeWrite(byte[] data) {
      boolean isFirst = unsent <= 0 && data.length >= REQUEST_HEAD;
      ByteBuffer request = ByteBuffer.wrap(data);
      unsent = (isFirst ? request.getInt(0) + Integer.BYTES : unsent) - data.length;
      if (!isFirst) return;
      int key = request.getShort(KEY_AT);
      boolean isCommit = key == END_TXN || key == OFFSET_COMMIT && isNewCommit(data);
      if (!isCommit && key != PRODUCE) return;
      unanswered.add(new Sent(request.getInt(ID_AT), isCommit));
      // The driver wakes without a delay, so it acts before this thread goes on.
      if (meets(isCommit, false)) Baton.task().delay(1);
    }

    void noteReceived(byte[] data) {
      for (ByteBuffer rest = ByteBuffer.wrap(data); rest.hasRemaining(); ) {
        if (answerHead.hasRemaining()) {
          answerHead.put(rest.get());
          unreceived = answerHead.hasRemaining() ? 0 : Math.max(answerHead.getInt(0) - Integer.BYTES, 0);
        } else {
          int count = (int) Math.min(unreceived, rest.remaining());
          rest.position(rest.position() + count);
          unreceived -= count;
        }
        if (answerHead.hasRemaining() || unreceived > 0) continue;
        noteAnswer(answerHead.getInt(Integer.BYTES));
        answerHead.clear();
      }
    }

    /** A write with acks=0 gets no answer. */
    private void noteAnswer(int id) {
      while (!unanswered.isEmpty() && unanswered.peek().id() - id <= 0) {
        Sent sent = unanswered.remove();
        if (sent.id() == id) meets(sent.isCommit(), true);
      }
    }

    /** An idle consumer with enable.auto.commit repeats its last commit. */
    private boolean isNewCommit(byte[] request) {
      byte[] earlier = lastCommit;
      lastCommit = Arrays.copyOfRange(request, REQUEST_HEAD, request.length);
      return !Arrays.equals(earlier, lastCommit);
    }

    private boolean meets(boolean isCommit, boolean isAnswer) {
      boolean isMet = false;
      for (String id : List.copyOf(watches.keySet())) {
        Watch watch = watches.get(id);
        if (watch.isCommit() != isCommit || watch.isAnswer() != isAnswer || !watch.hosts().contains(client)) continue;
        if (watch.skipped() > 0) {
          watches.put(id, new Watch(watch.hosts(), isCommit, isAnswer, watch.skipped() - 1, watch.onMet()));
        } else {
          watches.remove(id).onMet().accept(client, server);
          isMet = true;
        }
      }
      return isMet;
    }
  }
}
