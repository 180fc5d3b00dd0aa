package fencepost.network;

import static fencepost.scheduler.Nanos.MILLISECOND;

import fencepost.scheduler.Baton;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;

/**
 * A real connection to a server on this machine, such as a database.
 *
 * <p>A reader keeps the baton while it waits, so an answer takes no virtual time. A server that stays silent may be
 * waiting for a lock that another thread of the play holds. The reader therefore begins to sleep on the virtual clock,
 * and looks for the answer in between. The sleeps start short and grow, so a slow query advances the clock only a
 * little, whereas a lock that outlasts a failover costs only a few real seconds.
 */
final class OutsideSocket implements Closeable {
  // These three are real times.
  private static final int PATIENCE_MILLIS = 1_500;
  private static final int LOOK_MILLIS = 20;
  private static final int CONNECT_MILLIS = 10_000;
  private static final long SLEEP_GROWTH = MILLISECOND;
  // A driver reads with such a timeout only to learn that no message is pending.
  private static final int LONGEST_PROBE_MILLIS = 10;
  private static final int SILENT = -2;

  private interface RealCall {
    int run() throws IOException;
  }

  private final ChannelOwner owner;
  private final int port;
  private Socket real;
  private boolean isClosed;

  OutsideSocket(ChannelOwner owner, InetSocketAddress remote) throws IOException {
    this.owner = owner;
    port = remote.getPort();
    really(() -> {
      real = new Socket(Proxy.NO_PROXY);
      real.setTcpNoDelay(true);
      real.connect(remote, CONNECT_MILLIS); // closes the socket after an error
      return 0;
    });
    owner.opened(this);
  }

  /** As InputStream.read. The timeout is virtual, and 0 means none. */
  int read(byte[] bytes, int offset, int length, int timeoutMillis) throws IOException {
    int patience = timeoutMillis == 0 ? PATIENCE_MILLIS : Math.min(timeoutMillis, PATIENCE_MILLIS);
    int count = readWithin(patience, bytes, offset, length);
    if (count == SILENT && (timeoutMillis == 0 || timeoutMillis > LONGEST_PROBE_MILLIS)) {
      owner.host().network.onSilence.accept(port);
    }
    long left = timeoutMillis == 0 ? Long.MAX_VALUE : timeoutMillis * MILLISECOND;
    for (long sleep = SLEEP_GROWTH; count == SILENT; sleep += SLEEP_GROWTH) {
      // After a real wait of the whole timeout, only the virtual clock has to follow.
      Baton.task().delay(patience == timeoutMillis ? left : Math.min(sleep, left));
      left -= patience == timeoutMillis ? left : sleep;
      count = readWithin(left > 0 ? LOOK_MILLIS : 1, bytes, offset, length);
      if (count == SILENT && left <= 0) throw new SocketTimeoutException("Read timed out");
    }
    return count;
  }

  void write(byte[] bytes, int offset, int length) throws IOException {
    Baton.task().notePoll(); // a loop that polls the server must not stop the clock
    really(() -> {
      real.getOutputStream().write(bytes, offset, length);
      return length;
    });
  }

  int available() throws IOException {
    return really(() -> real.getInputStream().available());
  }

  void shutDownInput() throws IOException {
    really(() -> {
      real.shutdownInput();
      return 0;
    });
  }

  void shutDownOutput() throws IOException {
    really(() -> {
      real.shutdownOutput();
      return 0;
    });
  }

  /** The end of the process calls this too, so the server rolls the transactions of a killed process back. */
  @Override
  public void close() throws IOException {
    if (isClosed) return;
    owner.closed(this);
    really(() -> {
      real.close();
      return 0;
    });
    isClosed = true;
  }

  private int readWithin(int millis, byte[] bytes, int offset, int length) throws IOException {
    return really(() -> {
      real.setSoTimeout(millis);
      try {
        return real.getInputStream().read(bytes, offset, length);
      } catch (SocketTimeoutException silence) {
        return SILENT;
      }
    });
  }

  /** Passes an error on to the program, whereas Baton.withoutHooks would end the play. */
  private int really(RealCall call) throws IOException {
    if (isClosed) throw new SocketException("Socket closed");
    int[] result = {0};
    IOException[] failure = {null};
    Baton.withoutHooks(() -> {
      try {
        result[0] = call.run();
      } catch (IOException error) {
        failure[0] = error;
      }
    });
    owner.host().network.scheduler.noteOutsideWork();
    if (failure[0] != null) throw failure[0];
    return result[0];
  }
}
