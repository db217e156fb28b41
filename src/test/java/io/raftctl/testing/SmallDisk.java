package io.raftctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A file system of a few megabytes in memory, which tests fill up. It needs the right to mount.
public final class SmallDisk implements AutoCloseable {
  private final Path folder;

  private SmallDisk(Path folder) {
    this.folder = folder;
  }

  /// The reason why this machine cannot mount it, or an empty text.
  public static String missing(Path folder) throws IOException, InterruptedException {
    ProcessRun run = mount(folder, 1);
    if (run.exit() != 0) {
      return "no right to mount a file system: " + run.err().strip();
    }
    new SmallDisk(folder).close();
    return "";
  }

  /// Mounts the file system on an empty folder.
  public static SmallDisk on(Path folder, int megabytes) throws IOException, InterruptedException {
    mount(folder, megabytes).assertExit(0);
    return new SmallDisk(folder);
  }

  private static ProcessRun mount(Path folder, int megabytes)
      throws IOException, InterruptedException {
    return ProcessRun.Order.of(
            folder.getRoot(),
            "mount",
            "-t",
            "tmpfs",
            "-o",
            "size=" + megabytes + "m",
            "raftctl-test",
            folder.toString())
        .run();
  }

  /// Fills the file system to its last byte with one file.
  public void fill() throws IOException {
    byte[] piece = new byte[4096];
    try (OutputStream ballast = Files.newOutputStream(ballast())) {
      while (free() > 0) {
        ballast.write(piece);
      }
    }
  }

  /// Truncates the file of [#fill], so that this number of megabytes is free.
  public void leave(int megabytes) throws IOException {
    try (FileChannel file = FileChannel.open(ballast(), StandardOpenOption.WRITE)) {
      file.truncate(file.size() - ((long) megabytes << 20) + free());
    }
  }

  /// The free space in bytes.
  public long free() throws IOException {
    return Files.getFileStore(folder).getUsableSpace();
  }

  /// Deletes the file of [#fill].
  public void makeRoom() throws IOException {
    Files.delete(ballast());
  }

  /// Enlarges the file system to this size.
  public void growTo(int megabytes) throws IOException, InterruptedException {
    ProcessRun.Order.of(
            folder.getRoot(), "mount", "-o", "remount,size=" + megabytes + "m", folder.toString())
        .run()
        .assertExit(0);
  }

  private Path ballast() {
    return folder.resolve("ballast");
  }

  /// Unmounts it, even if a process still uses it.
  @Override
  public void close() throws IOException {
    try {
      var order = ProcessRun.Order.of(folder.getRoot(), "umount", "-l", folder.toString());
      assertThat(order.run().err()).isEmpty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while unmounting " + folder, e);
    }
  }
}
