package io.raftctl.api.file;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Creates files and directories that only their owner can read, because they hold users' values.
public final class PrivateFiles {
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");

  static final FileAttribute<?> FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private PrivateFiles() {}

  /// Creates a directory if it is missing. Missing parents get the usual permissions.
  public static void createDirectory(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(OWNER));
  }

  /// Creates or empties a file. A device or a pipe keeps its permissions.
  public static OutputStream open(Path file) throws IOException {
    if (!Files.exists(file)) {
      Files.createFile(FileReplacement.behindLinks(file), FILE);
    } else if (Files.isRegularFile(file)) {
      limit(file, OWNER);
    }
    return Files.newOutputStream(file);
  }

  /// Takes all other permissions from a file, if this user and its file system can do that.
  static void limit(Path file, Set<PosixFilePermission> allowed) throws IOException {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
      if (permissions.retainAll(allowed)) {
        Files.setPosixFilePermissions(file, permissions);
      }
    } catch (FileSystemException e) {
      // Its owner has decided who can read it, or its file system has no permissions.
    }
  }
}
