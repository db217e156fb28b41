package io.raftctl.testing;

import io.raftctl.api.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// Passes TCP connections on to a port of this machine. While it is cut, no byte passes, and no
/// connection ends.
public final class CuttableLink implements AutoCloseable {
  private final ServerSocket listener;
  private volatile CompletableFuture<Void> healed = CompletableFuture.completedFuture(null);

  private final Duration connectDelay;

  public CuttableLink(String address, int target) throws IOException {
    this(address, target, Duration.ZERO);
  }

  /// @param connectDelay the time that a new connection takes to reach the target
  public CuttableLink(String address, int target, Duration connectDelay) throws IOException {
    this.connectDelay = connectDelay;
    listener =
        new ServerSocket(Address.parse(address).port(), 50, InetAddress.getLoopbackAddress());
    Thread.startVirtualThread(() -> {
      while (!listener.isClosed()) {
        connect(target);
      }
    });
  }

  private void connect(int target) {
    try {
      Socket near = listener.accept();
      Thread.startVirtualThread(() -> {
        LockSupport.parkNanos(connectDelay.toNanos());
        try (near;
            Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
          Thread.startVirtualThread(() -> copy(far, near));
          copy(near, far);
        } catch (IOException e) {
          // The target is down, and the client sees the end of its connection.
        }
      });
    } catch (IOException e) {
      // The link is closed.
    }
  }

  private void copy(Socket from, Socket to) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] bytes = new byte[64 << 10];
      for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
        healed.join();
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException e) {
      // One side has ended the connection.
    }
  }

  public void cut() {
    healed = new CompletableFuture<>();
  }

  public void heal() {
    healed.complete(null);
  }

  @Override
  public void close() {
    heal();
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
