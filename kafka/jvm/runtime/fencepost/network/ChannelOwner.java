package fencepost.network;

import java.io.Closeable;

/** What a channel needs of its process. */
public interface ChannelOwner {
  Host host();

  /** The end of the process will close the channel. */
  void opened(Closeable channel);

  void closed(Closeable channel);
}
