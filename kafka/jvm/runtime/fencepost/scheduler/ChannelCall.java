package fencepost.scheduler;

import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedByInterruptException;

/** A blocking call of an InterruptibleChannel, as between the JDK's `begin` and `end`. */
public final class ChannelCall {
  /** The part of the call that may block. */
  public interface Wait {
    void run() throws IOException;
  }

  private ChannelCall() {}

  public static void refuseIfInterrupted(Channel channel) throws IOException {
    if (!Baton.task().isInterrupted()) return;
    channel.close();
    throw new ClosedByInterruptException();
  }

  /** An interrupt before or during the wait closes the channel, and stays set. The channel must be open. */
  public static void run(Channel channel, Wait wait) throws IOException {
    refuseIfInterrupted(channel);
    Task task = Baton.task();
    task.blockingChannel = channel;
    try {
      wait.run();
    } finally {
      task.blockingChannel = null;
    }
    if (channel.isOpen()) return;
    throw task.isInterrupted() ? new ClosedByInterruptException() : new AsynchronousCloseException();
  }
}
