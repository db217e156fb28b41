package io.raftctl.system.file;

import io.raftctl.system.Win32;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The parts of [LocalFiles] for Windows.
final class WindowsFiles {
  private static final long RETRY_NANOS_MAX = 2_000_000_000;
  private static final long RETRY_PAUSE_NANOS = 5_000_000;

  // Constants of CreateFileW.
  private static final int GENERIC_WRITE = 0x4000_0000;
  private static final int SHARE_ALL = 7;
  private static final int OPEN_EXISTING = 3;
  private static final int FILE_FLAG_BACKUP_SEMANTICS = 0x0200_0000;
  private static final long INVALID_HANDLE = -1;

  interface Change {
    void run() throws IOException;
  }

  private WindowsFiles() {}

  /// Replaces the ACL by one for the owner, if the file system has ACLs. It is set after the
  /// creation of a file, because Windows adds the entries of the directory to an initial ACL.
  static void makePrivate(Path file) {
    AclFileAttributeView acl = Files.getFileAttributeView(file, AclFileAttributeView.class);
    try {
      // The files of an elevated process belong to the administrators, and not to its user.
      UserPrincipal user =
          file.getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName(System.getProperty("user.name"));
      boolean isDirectory = Files.isDirectory(file);
      acl.setAcl(
          Stream.of(acl.getOwner(), user)
              .distinct()
              .map(it -> fullControl(it, isDirectory))
              .toList());
    } catch (IOException e) {
      // The file has another owner, or its file system has no ACLs.
    }
  }

  private static AclEntry fullControl(UserPrincipal user, boolean isInherited) {
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(user)
            .setPermissions(AclEntryPermission.values());
    if (isInherited) {
      entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
    return entry.build();
  }

  /// Retries a rename or a deletion for two seconds. Windows refuses them while a reader, such as a
  /// virus scanner or another raftctl, has the file open.
  static void retry(Change change) throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        change.run();
        return;
      } catch (FileSystemException e) {
        boolean mayBeOpen =
            e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
        if (!mayBeOpen || System.nanoTime() - start > RETRY_NANOS_MAX) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_PAUSE_NANOS);
      }
    }
  }

  /// Flushes the handle of a directory, as etcd does. Java cannot open one, so Lucene and Kafka
  /// skip this step. Windows promises nothing for it, and not every file system or directory allows
  /// it, so a refusal is no error.
  static void flushDirectory(Path directory) {
    try (Arena arena = Arena.ofConfined()) {
      long name = Win32.string(directory.toAbsolutePath().normalize().toString(), arena);
      long handle =
          Win32.call(
              "CreateFileW",
              name,
              GENERIC_WRITE,
              SHARE_ALL,
              0,
              OPEN_EXISTING,
              FILE_FLAG_BACKUP_SEMANTICS,
              0);
      if (handle != INVALID_HANDLE) {
        Win32.call("FlushFileBuffers", handle);
        Win32.call("CloseHandle", handle);
      }
    }
  }
}
