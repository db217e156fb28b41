package io.raftctl.server;

import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A data directory that has turned out to be an old copy. Its node must never vote again, but its
/// files may be the last copy of some data, so they are kept.
///
/// The empty file `outdated` marks it. A start with `--rejoin` moves all files into a folder inside
/// the directory, which may be a mount point. The mark moves last, so a crash in between is
/// harmless.
public final class OutdatedDirectory {
  public static final String ADVICE =
      "start it with its current directory, or add --rejoin, which keeps these files aside";

  private static final String MARK = DataDirectory.OUTDATED;

  private final Path directory;

  public OutdatedDirectory(Path directory) {
    this.directory = directory;
  }

  public void mark() throws IOException {
    Files.write(directory.resolve(MARK), new byte[0]);
    LocalFiles.syncDirectory(directory);
  }

  boolean isMarked() {
    return Files.exists(directory.resolve(MARK));
  }

  /// Empties the directory, which must be locked as `disk`.
  ///
  /// @return the folder with its files
  Path setAside(Disk disk) throws IOException {
    Path folder = unfinishedFolder();
    if (!Files.isDirectory(folder)) {
      LocalFiles.createPrivateDirectory(folder);
    }
    for (String name : disk.list()) {
      if (!name.equals(MARK)) {
        LocalFiles.rename(directory.resolve(name), folder.resolve(name));
      }
    }
    LocalFiles.syncDirectory(folder);
    disk.syncDirectory();
    LocalFiles.rename(directory.resolve(MARK), folder.resolve(MARK));
    LocalFiles.syncDirectory(folder);
    disk.syncDirectory();
    return folder;
  }

  private Path unfinishedFolder() {
    int number = 1;
    while (Files.exists(directory.resolve(DataDirectory.SET_ASIDE + number).resolve(MARK))) {
      number++;
    }
    return directory.resolve(DataDirectory.SET_ASIDE + number);
  }
}
