package io.raftctl.api.file;

import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Creates files and directories that only their owner can read, because they hold users' values.
public final class PrivateFiles {

  private PrivateFiles() {}

  /// Creates a directory that Git ignores, if it is missing. Missing parents get the usual
  /// permissions.
  public static void createDirectory(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    try {
      LocalFiles.createPrivateDirectory(directory);
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
    LocalFiles.keepOutOfGit(directory);
  }

  /// Creates or empties a file. A device or a pipe keeps its permissions.
  public static OutputStream open(Path file) throws IOException {
    if (!Files.exists(file)) {
      LocalFiles.createPrivate(FileReplacement.behindLinks(file)).close();
    } else if (Files.isRegularFile(file)) {
      LocalFiles.makePrivate(file);
    }
    return Files.newOutputStream(file);
  }
}
