package io.raftctl.service.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import java.io.IOException;

/// A data directory that its node must never use again: an old copy, or that of a second cluster
/// which a member has founded after it lost its disk. Its files may be the last copy of some data,
/// so they are kept.
///
/// The file `outdated` marks it. It is empty for an old copy. A start with `--rejoin` sets all
/// files aside.
public final class OutdatedDirectory {
  public static final String ADVICE =
      "start it with its current directory, or add --rejoin, which keeps these files aside";

  private static final String MARK = DataDirectory.OUTDATED;

  private final Disk disk;

  OutdatedDirectory(Disk disk) {
    this.disk = disk;
  }

  void mark(boolean isOfSecondCluster) throws IOException {
    try (Disk.File file = disk.create(MARK)) {
      if (isOfSecondCluster) {
        file.write(UTF_8.encode("second cluster\n"), 0);
      }
      file.sync();
    }
    disk.syncDirectory();
  }

  boolean isMarked() throws IOException {
    return disk.list().contains(MARK);
  }

  /// The error for a start without `--rejoin`.
  ClusterException refusal(NodeId node) throws IOException {
    try (Disk.File file = disk.open(MARK)) {
      String finding =
          file.size() == 0
              ? "%s is an old copy of the data directory of node %s"
              : "%s holds a second cluster, which node %s has bootstrapped without its data"
                  + " directory";
      return ClusterException.denied(finding.formatted(disk, node), ADVICE);
    }
  }

  /// @return the place of the files
  String setAside() throws IOException {
    return disk.setAside(MARK);
  }
}
