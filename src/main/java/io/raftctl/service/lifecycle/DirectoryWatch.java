package io.raftctl.service.lifecycle;

import io.raftctl.node.Node;
import io.raftctl.service.Background;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.storage.HardStateFile;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.SegmentName;
import java.io.IOException;
import java.time.Duration;

/// Halts a node whose data directory was deleted or replaced. The system lets a process write to a
/// deleted file, so the node would go on acknowledging writes that no later start finds.
///
/// Snapshots and value files are not watched, because the node can get them from its peers again.
final class DirectoryWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Node node;
  private final Background background;

  DirectoryWatch(Node node, Background background) {
    this.node = node;
    this.background = background;
  }

  void start() {
    background.after(INTERVAL, this::check);
  }

  private void check() {
    Disk disk = node.disk();
    try {
      String file = disk == null ? null : disk.findUnlinked(DirectoryWatch::isEssential);
      if (file != null) {
        String finding = "%s/%s was deleted or replaced while the node ran".formatted(disk, file);
        node.fail(new StorageException(finding, ""));
        return;
      }
    } catch (IOException e) {
      // This proves nothing about the files. A disk that has failed also fails the next write.
    }
    start();
  }

  private static boolean isEssential(String file) {
    return file.equals(DataDirectory.IDENTITY)
        || file.equals(HardStateFile.NAME)
        || SegmentName.is(file);
  }
}
