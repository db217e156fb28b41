package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.api.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file that tells scripts that a node serves.
///
/// The file is written at the end of the start. [#check] finds most obstacles before the data
/// directory is created.
final class ReadyFile {
  private final @Nullable Path path;

  /// @param path null if no file is wanted
  ReadyFile(@Nullable Path path) {
    this.path = path;
  }

  /// Changes nothing.
  ///
  /// @throws ClusterException if the file certainly cannot be written
  void check() {
    String obstacle = path == null ? "" : obstacle(path.toAbsolutePath());
    if (!obstacle.isEmpty()) {
      throw cannotWrite(obstacle);
    }
  }

  /// Deletes the file that an earlier run of the node has left. A symbolic link to it stays.
  void delete() {
    if (path == null) {
      return;
    }
    try {
      Files.deleteIfExists(FileReplacement.behindLinks(path));
    } catch (IOException e) {
      throw cannotWrite(FileErrors.reason(e));
    }
  }

  /// Writes the file in one step, so that a reader never sees half a line.
  void write(String line) {
    if (path == null) {
      return;
    }
    try (FileReplacement file = FileReplacement.ofPublic(path)) {
      file.content().write((line + "\n").getBytes(UTF_8));
      file.finish();
    } catch (IOException e) {
      String obstacle = obstacle(path.toAbsolutePath());
      throw cannotWrite(obstacle.isEmpty() ? FileErrors.reason(e) : obstacle);
    }
  }

  /// The reason why the file cannot be written, as far as it can be known without writing; empty if
  /// there is none.
  private static String obstacle(Path path) {
    Path folder = path.getParent();
    if (folder == null || Files.isDirectory(path)) {
      return "it is a directory";
    }
    if (!Files.isDirectory(folder)) {
      return "there is no directory " + folder;
    }
    // A device or a pipe would be replaced by a file.
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      return "it is not a regular file";
    }
    return Files.isWritable(folder) ? "" : "no permission to write in " + folder;
  }

  private ClusterException cannotWrite(String reason) {
    return ClusterException.local(
        "cannot write the ready file " + path + " (" + reason + ")", "choose another --ready-file");
  }
}
