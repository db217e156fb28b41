package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Creates caches with a script in place of Java. `LauncherCacheEndToEndTest` uses a real one.
class AotCacheTest {
  /// Writes its arguments to the cache.
  private static final String RECORD = "echo \"$*\" >\"${1#*=}\"";

  @TempDir Path temp;
  private Path folder;
  private Path file;

  @BeforeEach
  void createFolder() throws IOException {
    folder = Files.createDirectory(temp.resolve("the caches"));
    file = folder.resolve("beef-25.0.1-node.aot");
  }

  private AotCache cache(String script) throws IOException {
    Path java = Files.writeString(temp.resolve("java"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    return new AotCache(java, "/opt/raftctl.jar", file);
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(it -> it.getFileName().toString()).toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true, -XX:TieredStopAtLevel=4 -XX:+AOTRecordTraining",
    "false, -XX:TieredStopAtLevel=1 -XX:-AOTRecordTraining"
  })
  void profilesComeFromTheOptimizingCompiler(boolean withProfiles, String options)
      throws Exception {
    assertThat(cache(RECORD).create("node", withProfiles)).isTrue();

    assertThat(file).content().contains(options).endsWith("/opt/raftctl.jar train-cache node\n");
  }

  @Test
  void newCacheReplacesOnlyThoseOfOtherJars() throws Exception {
    Files.createFile(folder.resolve("beef-26.0.1-node.aot"));
    Files.createDirectory(folder.resolve("beef-25.0.1-command.aot.lock"));
    Files.createFile(folder.resolve("0-25-node.aot"));
    Files.createDirectories(folder.resolve("0-25-command.aot.lock/7"));
    Files.createFile(folder.resolve("0-25-command.aot.7.tmp.config"));

    assertThat(cache(RECORD).create("node", false)).isTrue();

    assertThat(names(folder))
        .containsExactlyInAnyOrder(
            "beef-25.0.1-node.aot", "beef-26.0.1-node.aot", "beef-25.0.1-command.aot.lock");
  }

  @ParameterizedTest
  @ValueSource(strings = {RECORD + "; exit 6", ": >\"${1#*=}\"", "exit 0"})
  void failedTrainingLeavesOnlyAnEmptyLock(String script) throws Exception {
    assertThat(cache(script).create("node", false)).isFalse();

    assertThat(names(folder)).containsExactly("beef-25.0.1-node.aot.lock");
    assertThat(Path.of(file + ".lock")).isEmptyDirectory();
  }
}
