package io.raftctl.testing;

import io.raftctl.raft.members.FormatVersion;
import java.nio.file.Path;

/// The jar of the last release, whose nodes run beside ours during a rolling upgrade.
public final class ReleasedJar {
  private ReleasedJar() {}

  /// The jar that `.ci/install-programs` has built from the commit of the release. The test is
  /// skipped without it.
  public static Path path() {
    return Programs.of("raftctl-" + FormatVersion.FLOOR_RELEASE, "raftctl.jar");
  }
}
