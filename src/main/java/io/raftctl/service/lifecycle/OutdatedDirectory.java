package io.raftctl.service.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.Disk;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.RefusalKind;
import java.io.IOException;

/// A data directory that its node must never use again: an old copy, one whose log has diverged
/// from that of the majority, or that of a second cluster which a member has founded after it lost
/// its disk. Its files may be the last copy of some data, so they are kept.
///
/// The file `outdated` marks it. It is empty for an old copy, and otherwise has a line with the
/// cause. A start with `--rejoin` sets all files aside.
public final class OutdatedDirectory {
  public static final String ADVICE =
      "start it with its current directory, or add --rejoin, which keeps these files aside";

  public static final String ADVICE_IF_DIVERGED =
      "its files may have the only copy of some writes; add --rejoin, which keeps them aside, or"
          + " make a new cluster of them with 'raftctl recover'";

  private static final String MARK = DataDirectory.OUTDATED;
  private static final String SECOND_CLUSTER = "second cluster\n";
  private static final String DIVERGED = "diverged\n";

  private final Disk disk;

  OutdatedDirectory(Disk disk) {
    this.disk = disk;
  }

  void mark(Expulsion reason) throws IOException {
    try (Disk.File file = disk.create(MARK)) {
      if (reason.former() != null) {
        file.write(UTF_8.encode(SECOND_CLUSTER), 0);
      } else if (reason.kind() == RefusalKind.DIVERGED) {
        file.write(UTF_8.encode(DIVERGED), 0);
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
      if (file.size() == DIVERGED.length()) {
        return ClusterException.denied(
            "the log of node %s in %s has diverged from that of the majority".formatted(node, disk),
            ADVICE_IF_DIVERGED);
      }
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
