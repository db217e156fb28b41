package io.raftctl.api.file;

import io.raftctl.system.file.LocalFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/// The new content of a file, which takes the place of the old content in one step.
///
/// The content is written to a temporary file beside the old one. The temporary file has a name of
/// its own, because several processes can write the same file at once. It is deleted if the content
/// stays incomplete, also if a signal ends this process. An interrupted thread can write the file
/// too. A symbolic link stays a link: the file behind it is replaced, or created.
public final class FileReplacement implements AutoCloseable {
  /// The limit of Linux.
  private static final int LINKS_MAX = 40;

  private final Path target;
  private final Path temporary;

  /// Not a channel: an interrupt would close it.
  private final FileOutputStream content;

  private final AtExit atExit;

  private FileReplacement(Path file, boolean isPrivate) throws IOException {
    target = behindLinks(file);
    String own = Long.toHexString(ThreadLocalRandom.current().nextLong());
    temporary = target.resolveSibling(target.getFileName() + "." + own + ".tmp");
    // Unlike the stream, these calls tell why they fail.
    if (isPrivate) {
      LocalFiles.createPrivate(temporary).close();
    } else {
      Files.createFile(temporary);
    }
    content = new FileOutputStream(temporary.toFile());
    atExit = new AtExit("end of " + temporary, this::discard);
    if (!atExit.set()) {
      content.close();
      Files.delete(temporary);
      throw new IOException("this process is ending");
    }
  }

  /// Begins the new content of a file. Only its owner can read the new file.
  public static FileReplacement of(Path file) throws IOException {
    return new FileReplacement(file, true);
  }

  /// The same for a file without users' values, which gets the usual permissions.
  public static FileReplacement ofPublic(Path file) throws IOException {
    return new FileReplacement(file, false);
  }

  /// The file to which a symbolic link leads, which may be missing; otherwise the file itself.
  public static Path behindLinks(Path file) throws IOException {
    Path at = file.toAbsolutePath();
    for (int links = 0; Files.isSymbolicLink(at); links++) {
      if (links == LINKS_MAX) {
        throw new FileSystemLoopException(file.toString());
      }
      at = at.resolveSibling(Files.readSymbolicLink(at));
    }
    return at;
  }

  /// Takes the new content. Unbuffered.
  public OutputStream content() {
    return content;
  }

  /// Replaces the old content. The file gets no permission that it did not have.
  public void finish() throws IOException {
    content.close();
    if (Files.exists(target)) {
      LocalFiles.limitPermissions(temporary, target);
    }
    LocalFiles.rename(temporary, target);
  }

  /// The same, in such a way that a power failure afterwards cannot undo it.
  public void finishDurably() throws IOException {
    LocalFiles.sync(temporary);
    finish();
    LocalFiles.syncDirectory(
        target.resolveSibling(".")); // Otherwise a power failure could undo the rename.
  }

  private void discard() {
    // The file is closed only if necessary, because its writer would then report an error. Windows
    // deletes no open file.
    if (!temporary.toFile().delete()) {
      try {
        close();
      } catch (IOException e) {
        // The process is ending, and the temporary file stays.
      }
    }
  }

  /// Deletes the new content unless it has replaced the old one.
  @Override
  public void close() throws IOException {
    try {
      content.close();
    } finally {
      Files.deleteIfExists(temporary);
      var _ = atExit.unset();
    }
  }
}
