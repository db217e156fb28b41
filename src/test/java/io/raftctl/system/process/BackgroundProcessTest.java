package io.raftctl.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class BackgroundProcessTest {
  /// Linux has `setsid`, and macOS has only Perl.
  @ParameterizedTest
  @ValueSource(strings = {"setsid", "perl"})
  void processLeadsItsOwnSession(String onlyProgram, @TempDir Path path) throws Exception {
    Files.createSymbolicLink(path.resolve(onlyProgram), Path.of("/usr/bin", onlyProgram));
    String printSession = "read -r _ _ _ _ _ session _ </proc/$$/stat; echo $session";
    ProcessBuilder builder = BackgroundProcess.detached(List.of("/bin/sh", "-c", printSession));
    builder.environment().put("PATH", path.toString());

    Process process = builder.start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(process.pid() + "\n");
  }
}
