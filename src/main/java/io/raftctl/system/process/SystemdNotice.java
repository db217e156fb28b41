package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.system.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Tells systemd that this service is ready. Units for etcd have `Type=notify`: without this
/// message, systemd would stop the service after a time limit.
///
/// The message goes to a datagram socket in the file system, which Java's own classes cannot reach.
public final class SystemdNotice {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final String READY = "READY=1";

  private SystemdNotice() {}

  /// @param socket the value of `NOTIFY_SOCKET`: a path, or a name after `@`
  /// @throws IOException if systemd does not take the message
  public static void sendReady(String socket) throws IOException {
    byte[] name = socket.getBytes(UTF_8);
    if (name[0] == '@') {
      name[0] = 0;
    }
    ByteBuffer address = ByteBuffer.allocate(Short.BYTES + name.length);
    address.order(ByteOrder.nativeOrder()).putShort(AF_UNIX).put(name);
    try (Libc libc = new Libc()) {
      long message = libc.string(READY);
      long to = libc.bytes(address.array());
      int file = Libc.call("socket", AF_UNIX, SOCK_DGRAM, 0);
      int sent = Libc.call("sendto", file, message, READY.length(), 0, to, address.capacity());
      Libc.call("close", file);
      if (sent != READY.length()) {
        throw new IOException("cannot notify systemd at " + socket);
      }
    }
  }
}
