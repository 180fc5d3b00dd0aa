package fencepost.network;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/** The result of SocketChannel.socket. A method that needs a real socket ends the play. */
final class SocketView extends Socket {
  private final VirtualSocketChannel channel;

  SocketView(VirtualSocketChannel channel) {
    this.channel = channel;
  }

  @Override
  public SocketChannel getChannel() {
    return channel;
  }

  @Override
  public SocketAddress getLocalSocketAddress() {
    return channel.getLocalAddress();
  }

  @Override
  public SocketAddress getRemoteSocketAddress() {
    return channel.getRemoteAddress();
  }

  @Override
  public InetAddress getLocalAddress() {
    return (isBound() ? channel.getLocalAddress() : new InetSocketAddress(0)).getAddress();
  }

  @Override
  public int getLocalPort() {
    return isBound() ? channel.getLocalAddress().getPort() : -1;
  }

  @Override
  public InetAddress getInetAddress() {
    return isBound() ? channel.getRemoteAddress().getAddress() : null;
  }

  @Override
  public int getPort() {
    return isBound() ? channel.getRemoteAddress().getPort() : 0;
  }

  @Override
  public boolean isBound() {
    return channel.getLocalAddress() != null;
  }

  @Override
  public boolean isConnected() {
    return channel.isConnected();
  }

  @Override
  public boolean isClosed() {
    return !channel.isOpen();
  }

  @Override
  public void shutdownInput() throws IOException {
    requireConnected();
    channel.shutdownInput();
  }

  @Override
  public void shutdownOutput() throws IOException {
    requireConnected();
    channel.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public int getSendBufferSize() {
    return channel.getOption(StandardSocketOptions.SO_SNDBUF);
  }

  @Override
  public int getReceiveBufferSize() {
    return channel.getOption(StandardSocketOptions.SO_RCVBUF);
  }

  @Override
  public int getSoTimeout() {
    return 0;
  }

  @Override
  public void setSendBufferSize(int bytes) {
    channel.setOption(StandardSocketOptions.SO_SNDBUF, bytes);
  }

  @Override
  public void setReceiveBufferSize(int bytes) {
    channel.setOption(StandardSocketOptions.SO_RCVBUF, bytes);
  }

  /** The timeout applies only to this view's streams, which need a real socket. */
  @Override
  public void setSoTimeout(int millis) {}

  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public void setTcpNoDelay(boolean on) {}

  @Override
  public void setSoLinger(boolean on, int seconds) {
    channel.setOption(StandardSocketOptions.SO_LINGER, on ? seconds : -1);
  }

  @Override
  public String toString() {
    return channel.getLocalAddress() + " to " + channel.getRemoteAddress();
  }

  private void requireConnected() throws SocketException {
    if (!isConnected()) throw new SocketException("Socket is not connected");
  }
}
