package io.raftctl.testing;

import io.raftctl.raft.members.FormatVersion;
import java.nio.file.Path;

/// The jars of the releases that each later release has to work with.
public enum ReleasedJar {
  RELEASE_0_1("0.1.0", FormatVersion.FIRST),
  RELEASE_0_2("0.2.0", FormatVersion.RELEASE_0_2),
  RELEASE_0_3("0.3.0", FormatVersion.RELEASE_0_3),
  RELEASE_0_4("0.4.0", FormatVersion.RELEASE_0_4),
  RELEASE_0_5("0.5.0", FormatVersion.RELEASE_0_5),
  RELEASE_0_6("0.6.0", FormatVersion.RELEASE_0_6);

  private final String version;
  private final int formats;

  ReleasedJar(String version, int formats) {
    this.version = version;
    this.formats = formats;
  }

  /// Whether the release understands all formats that the current code writes.
  public boolean hasNewestFormats() {
    return formats == FormatVersion.NEWEST;
  }

  /// The jar that `.ci/install-programs` has built from the commit of the release. The test is
  /// skipped without it.
  public Path jar() {
    return Programs.of("raftctl-" + version, "raftctl.jar");
  }
}
