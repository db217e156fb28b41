package io.raftctl.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/// The programs that `.ci/install-programs` installs.
public final class Programs {
  private Programs() {}

  /// Skips the test if the program is missing.
  ///
  /// @param product `etcd-3.5`, `kubernetes`, `prometheus` or a release of raftctl
  public static Path of(String product, String name) {
    String standard = System.getProperty("user.home") + "/.cache/raftctl-test-programs";
    String folder = System.getenv().getOrDefault("RAFTCTL_TEST_PROGRAMS", standard);
    Path program = Path.of(folder, product, "bin", name);
    Assumptions.assumeTrue(
        Files.exists(program), program + " is missing; run .ci/install-programs");
    return program;
  }
}
