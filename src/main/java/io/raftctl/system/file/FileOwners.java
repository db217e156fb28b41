package io.raftctl.system.file;

import io.raftctl.system.Libc;
import io.raftctl.system.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;

/// Tells the user's own files from those that others may have put into a shared folder.
public final class FileOwners {
  private FileOwners() {}

  /// The owner of a file, or of the link to it, if that is another user. Root is trusted, and so is
  /// the user who has run `sudo`.
  public static Optional<String> foreignOwner(Path file) throws IOException {
    if (isForeign(file, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.of(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName());
    }
    return isForeign(file) ? Optional.of(Files.getOwner(file).getName()) : Optional.empty();
  }

  private static boolean isForeign(Path file, LinkOption... options) throws IOException {
    UserPrincipal owner = Files.getOwner(file, options);
    String user = System.getProperty("user.name");
    if (OperatingSystem.WINDOWS.isCurrent()) {
      // The files of an elevated process belong to the group of administrators.
      return !(owner instanceof GroupPrincipal)
          && !owner.equals(
              file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    }
    if (owner.getName().equals(user)) {
      return false; // The first call of the C library would delay each command.
    }
    int id = (Integer) Files.getAttribute(file, "unix:uid", options);
    int own = Libc.call("geteuid");
    return id != 0
        && id != own
        && !(own == 0 && String.valueOf(id).equals(System.getenv("SUDO_UID")));
  }
}
