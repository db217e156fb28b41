package io.raftctl.system.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SystemdNoticeTest {
  private static final int WITHOUT_WAITING = 0x40; // MSG_DONTWAIT

  @TempDir private Path folder;

  @SuppressWarnings("restricted") // The tests may call such functions.
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }

  /// Opens a socket as systemd does, sends the notice, and returns the message that arrived.
  ///
  /// @param name the address of the socket in the system: a path, or a name after a zero byte
  private static String received(String name, String notifySocket) throws Throwable {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(110);
      address.set(JAVA_SHORT, 0, (short) 1);
      byte[] bytes = name.getBytes(UTF_8);
      MemorySegment.copy(bytes, 0, address, JAVA_BYTE, 2, bytes.length);
      int socket =
          (int) function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT).invokeExact(1, 2, 0);
      int bound =
          (int)
              function("bind", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT)
                  .invokeExact(socket, address, 2 + bytes.length);
      assertThat(bound).isZero();

      SystemdNotice.sendReady(notifySocket);

      MemorySegment message = arena.allocate(100);
      long length =
          (long)
              function("recv", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT)
                  .invokeExact(socket, message, 99L, WITHOUT_WAITING);
      int _ = (int) function("close", JAVA_INT, JAVA_INT).invokeExact(socket);
      assertThat(length).isPositive();
      return message.getString(0);
    }
  }

  @Test
  void messageArrivesAtAPath() throws Throwable {
    String path = folder.resolve("notify").toString();
    assertThat(received(path, path)).isEqualTo("READY=1");
  }

  @Test
  void messageArrivesAtAnAbstractSocket() throws Throwable {
    String name = "raftctl-" + UUID.randomUUID();
    assertThat(received("\0" + name, "@" + name)).isEqualTo("READY=1");
  }

  @Test
  void missingSocketIsReported() {
    assertThatThrownBy(() -> SystemdNotice.sendReady(folder + "/none"))
        .isInstanceOf(IOException.class)
        .hasMessage("cannot notify systemd at " + folder + "/none");
  }
}
