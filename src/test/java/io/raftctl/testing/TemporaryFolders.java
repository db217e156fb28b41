package io.raftctl.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/// Creates the folders of `@TempDir` in memory if the machine has room there, because each new node
/// writes and syncs 32 MiB. At full [Depth], the folders are on the disk.
public final class TemporaryFolders implements TempDirFactory {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long FREE_BYTES_MIN = 6L << 30;
  private static final Path PARENT =
      !Depth.IS_FULL && isMemoryUsable() ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
      throws IOException {
    return Files.createTempDirectory(PARENT, "junit-");
  }

  /// Tests run programs from their folders, which a mount with `noexec` forbids.
  private static boolean isMemoryUsable() {
    try {
      Path probe = Files.createTempFile(MEMORY, "junit-", "");
      Files.setPosixFilePermissions(probe, PosixFilePermissions.fromString("rwx------"));
      boolean isExecutable = Files.isExecutable(probe);
      Files.delete(probe);
      return isExecutable && MEMORY.toFile().getUsableSpace() >= FREE_BYTES_MIN;
    } catch (IOException e) {
      return false;
    }
  }
}
