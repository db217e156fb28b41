package io.raftctl.system.file;

import static io.raftctl.system.OperatingSystem.WINDOWS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftctl.system.Libc;
import io.raftctl.system.OperatingSystem;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The operations on files that differ between systems: permissions, renames and syncs.
public final class LocalFiles {
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> OWNER_OF_FILE =
      PosixFilePermissions.fromString("rw-------");

  /// Files that file systems, file managers and Git users leave in any directory.
  private static final Set<String> CLUTTER =
      Set.of(
          "lost+found",
          ".DS_Store",
          ".localized",
          ".Spotlight-V100",
          ".Trashes",
          ".fseventsd",
          "Thumbs.db",
          "desktop.ini",
          "$RECYCLE.BIN",
          "System Volume Information",
          ".directory",
          ".gitkeep",
          ".keep",
          ".gitignore");

  private static final String GIT_IGNORE = ".gitignore";
  private static final String IGNORE_ALL = "# raftctl keeps private keys or data here.\n*\n";

  // Constants of Linux.
  private static final int O_WRONLY = 1;
  private static final int O_CLOEXEC = 0x80000;
  private static final int FALLOC_FL_ZERO_RANGE = 0x10;

  private LocalFiles() {}

  /// Creates a file that only its owner can use, and opens it for reading and writing.
  public static FileChannel createPrivate(Path file) throws IOException {
    Set<StandardOpenOption> options = EnumSet.of(READ, WRITE, CREATE_NEW);
    if (!WINDOWS.isCurrent()) {
      return FileChannel.open(file, options, PosixFilePermissions.asFileAttribute(OWNER_OF_FILE));
    }
    FileChannel created = FileChannel.open(file, options);
    WindowsFiles.makePrivate(file);
    return created;
  }

  /// Creates a directory that only its owner can use. Its parent must exist.
  public static void createPrivateDirectory(Path directory) throws IOException {
    if (WINDOWS.isCurrent()) {
      WindowsFiles.makePrivate(Files.createDirectory(directory));
    } else {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER));
    }
  }

  /// Makes Git ignore a directory that is about to get keys or data. A directory with other files
  /// belongs to the user, and stays as it is.
  public static void keepOutOfGit(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      if (files.findAny().isPresent()) {
        return;
      }
    }
    Path ignore = directory.resolve(GIT_IGNORE);
    Files.writeString(ignore, IGNORE_ALL);
    makePrivate(ignore);
  }

  /// Undoes [#keepOutOfGit] if the directory has nothing else.
  ///
  /// @return whether it is empty now
  public static boolean clearIfUnused(Path directory) throws IOException {
    Path ignore = directory.resolve(GIT_IGNORE);
    try (Stream<Path> files = Files.list(directory)) {
      if (!files.allMatch(ignore::equals)) {
        return false;
      }
      if (new String(Files.readAllBytes(ignore), US_ASCII).equals(IGNORE_ALL)) {
        Files.delete(ignore);
      }
    } catch (NoSuchFileException e) {
      // It had no such file, or another process has deleted it.
    }
    return Files.notExists(ignore);
  }

  /// Deletes a directory if it has nothing but the file of [#keepOutOfGit].
  public static void deleteIfUnused(Path directory) throws IOException {
    if (clearIfUnused(directory)) {
      Files.deleteIfExists(directory);
    }
  }

  /// Removes the permissions of other users, if this user and the file system can do that.
  public static void makePrivate(Path file) throws IOException {
    if (WINDOWS.isCurrent()) {
      WindowsFiles.makePrivate(file);
    } else {
      limit(file, OWNER);
    }
  }

  /// Removes the permissions that an older file lacks, before the file takes its place. Windows
  /// keeps the ACL of the new file.
  public static void limitPermissions(Path file, Path older) throws IOException {
    if (!WINDOWS.isCurrent()) {
      limit(file, Files.getPosixFilePermissions(older));
    }
  }

  private static void limit(Path file, Set<PosixFilePermission> allowed) throws IOException {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
      if (permissions.retainAll(allowed)) {
        Files.setPosixFilePermissions(file, permissions);
      }
    } catch (FileSystemException e) {
      // The file has another owner, or its file system has no permissions.
    }
  }

  /// Renames a file in one step, and replaces a file of the new name.
  public static void rename(Path from, Path to) throws IOException {
    if (WINDOWS.isCurrent()) {
      WindowsFiles.retry(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
    } else {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /// Deletes a file or an empty directory, which must exist.
  public static void delete(Path file) throws IOException {
    if (WINDOWS.isCurrent()) {
      WindowsFiles.retry(() -> Files.delete(file));
    } else {
      Files.delete(file);
    }
  }

  /// Returns once the content of a file survives a power failure. An interrupt does not end it.
  ///
  /// It needs a channel: on macOS, `O_SYNC` and `FileDescriptor.sync` leave the data in the cache
  /// of the drive, and only [FileChannel#force] uses `F_FULLFSYNC`.
  public static void sync(Path file) throws IOException {
    // Windows syncs only files that are open for writing. Elsewhere the file may be read-only.
    force(file, WINDOWS.isCurrent() ? WRITE : READ);
  }

  /// Returns once the creations, renames and deletions in a directory survive a power failure. An
  /// interrupt does not end it.
  public static void syncDirectory(Path directory) throws IOException {
    if (WINDOWS.isCurrent()) {
      WindowsFiles.flushDirectory(directory);
    } else {
      force(directory, READ);
    }
  }

  /// If an interrupt closes the channel, another one is opened.
  private static void force(Path file, StandardOpenOption mode) throws IOException {
    boolean interrupted = Thread.interrupted();
    try (FileChannel channel = FileChannel.open(file, mode)) {
      channel.force(true);
    } catch (ClosedByInterruptException e) {
      force(file, mode);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Whether a file of this name says nothing about the program that a directory belongs to. On
  /// volumes of other systems, macOS keeps the attributes of a file in `._NAME`.
  public static boolean isClutter(String name) {
    return CLUTTER.contains(name) || name.startsWith("._");
  }

  /// The user's home directory.
  public static Path home(Map<String, String> environment) {
    String known = System.getProperty("user.home", ".");
    return Path.of(WINDOWS.isCurrent() ? known : environment.getOrDefault("HOME", known));
  }

  /// The directory in which the user's programs keep their state.
  public static Path stateHome(Map<String, String> environment) {
    for (String variable :
        WINDOWS.isCurrent()
            ? List.of("XDG_STATE_HOME", "LOCALAPPDATA")
            : List.of("XDG_STATE_HOME")) {
      Path folder = Path.of(environment.getOrDefault(variable, ""));
      if (folder.isAbsolute()) {
        return folder;
      }
    }
    return home(environment).resolve(".local").resolve("state");
  }

  /// Replaces the first bytes of a file by zeros with `fallocate`, which writes only metadata.
  ///
  /// @return false if the system or the file system cannot do that, or the disk is full
  public static boolean allocateZeros(Path file, long bytes) {
    if (!OperatingSystem.LINUX.isCurrent()) {
      return false;
    }
    try (Libc libc = new Libc()) {
      // `open` is variadic, which matters only on other systems.
      int descriptor = Libc.call("open", libc.string(file.toString()), O_WRONLY | O_CLOEXEC);
      if (descriptor < 0) {
        return false;
      }
      boolean isDone = Libc.call("fallocate", descriptor, FALLOC_FL_ZERO_RANGE, 0, bytes) == 0;
      return Libc.call("close", descriptor) == 0 && isDone;
    }
  }
}
