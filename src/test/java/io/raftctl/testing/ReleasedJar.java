package io.raftctl.testing;

import java.nio.file.Path;

/// The jars of the releases that each later release has to work with.
public enum ReleasedJar {
  RELEASE_0_1("0.1.0"),
  RELEASE_0_2("0.2.0"),
  RELEASE_0_3("0.3.0"),
  RELEASE_0_4("0.4.0");

  private final String version;

  ReleasedJar(String version) {
    this.version = version;
  }

  /// The jar that `.ci/install-programs` has built from the commit of the release. The test is
  /// skipped without it.
  public Path jar() {
    return Programs.of("raftctl-" + version, "raftctl.jar");
  }
}
