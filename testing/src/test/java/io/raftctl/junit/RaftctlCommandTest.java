package io.raftctl.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher with a Java that only prints its arguments and variables.
class RaftctlCommandTest {
  private static final String JAVA =
      """
      #!/bin/sh
      for cache; do :; done
      case $* in *train-cache*) echo new >"$cache" && rmdir "$cache.lock" ;; esac
      echo "$*"
      env
      """;

  @TempDir private Path folder;
  private Path jar;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void install() throws IOException {
    jar = Files.createFile(folder.resolve("raftctl-0.3.0.jar"));
    environment.put("RAFTCTL_JAR", jar.toString());
    environment.put("RAFTCTL_JAVA_HOME", java("25.0.1").toString());
    environment.put("RAFTCTL_AOT", "");
    environment.put("XDG_CACHE_HOME", folder.resolve("caches").toString());
  }

  private Path java(String version) throws IOException {
    Path home = folder.resolve("java " + version);
    Path program = Files.createDirectories(home.resolve("bin")).resolve("java");
    assertThat(Files.writeString(program, JAVA).toFile().setExecutable(true)).isTrue();
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  private String runNode() throws IOException {
    ProcessBuilder node = RaftctlCommand.find(environment).process(List.of("node", "--id", "1"));
    try (InputStream output = node.redirectErrorStream(true).start().getInputStream()) {
      return new String(output.readAllBytes(), UTF_8);
    }
  }

  @Test
  void nodeRunsTheNamedJarWithOneCollector() throws IOException {
    assertThat(runNode())
        .contains(" -jar " + jar + " node --id 1\n", "-XX:+UseSerialGC")
        .doesNotContain("G1GC");
  }

  @Test
  void firstNodeTrainsTheCacheForLaterOnes() throws IOException {
    Files.writeString(Path.of(jar + ".sha256"), "0123 *raftctl.jar\n");
    Path cache = Path.of(folder + "/caches/raftctl/aot" + folder, "0123-25.0.1-node.aot");

    assertThat(runNode()).doesNotContain("-XX:AOTCache=");

    await("the training has ended")
        .atMost(1, TimeUnit.MINUTES)
        .until(() -> Files.exists(cache) && Files.notExists(Path.of(cache + ".lock")));
    assertThat(runNode()).contains("-XX:AOTCache=" + cache);
  }

  @Test
  void variablesOfOtherNodesAndOfTheTestsAreRemoved() throws IOException {
    environment.put("RAFTCTL_TLS_CERT", "other.crt");
    environment.put("RAFTCTL_JAVA_OPTS", "-Xmx9g");
    environment.put("JAVA_TOOL_OPTIONS", "-XX:+UseZGC");

    assertThat(runNode()).contains("node --id 1").doesNotContain("other.crt", "-Xmx9g", "ZGC");
  }

  @Test
  void oldJavaIsReported() throws IOException {
    Path old = java("17.0.15");
    environment.put("RAFTCTL_JAVA_HOME", old.toString());

    assertThat(runNode()).startsWith("raftctl: RAFTCTL_JAVA_HOME=" + old + " has no Java 25");
  }

  @Test
  void missingJarIsReported() throws IOException {
    Files.delete(jar);

    assertThatIllegalStateException()
        .isThrownBy(() -> RaftctlCommand.find(environment))
        .withMessageStartingWith("there is no jar " + jar + ": run 'mvn install'");
  }

  @Test
  void programIsBesideTheExtensionInARepository() {
    Path own = Path.of("/m2/io/raftctl/raftctl-testing/0.2.0/raftctl-testing-0.2.0.jar");

    assertThat(RaftctlCommand.beside(own))
        .isEqualTo(Path.of("/m2/io/raftctl/raftctl/0.2.0/raftctl-0.2.0.jar"));
  }
}
