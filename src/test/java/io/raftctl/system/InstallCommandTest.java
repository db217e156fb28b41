package io.raftctl.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.ProcessRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The launcher and the jar recommend the same way to a JDK.
@EnabledOnOs(OS.LINUX)
class InstallCommandTest {
  @ParameterizedTest
  @CsvSource({
    "debian, 13, apt",
    "debian, 12, sdk install",
    "ubuntu, 24.04, apt",
    "rocky, 10.1, dnf",
    "alpine, 3.23, apk"
  })
  void commandFitsTheDistribution(String id, String version, String tool, @TempDir Path folder)
      throws Exception {
    Files.writeString(
        folder.resolve("release"), "ID=%s\nVERSION_ID=\"%s\"\n".formatted(id, version));
    // No Java has this version.
    String launcher =
        Files.readString(Path.of(System.getProperty("raftctl.basedir"), "dist/raftctl"))
            .replace("/etc/os-release", "./release")
            .replace("-ge 25", "-ge 999");
    Files.writeString(folder.resolve("raftctl"), launcher);

    ProcessRun run =
        ProcessRun.Order.of(folder, "sh", "raftctl", "status").with("RAFTCTL_JAVA_HOME", "").run();

    run.assertExit(6);
    assertThat(run.err())
        .contains(tool)
        .endsWith("with: " + JavaSearch.installCommand(id + ":" + version) + "\n");
  }
}
