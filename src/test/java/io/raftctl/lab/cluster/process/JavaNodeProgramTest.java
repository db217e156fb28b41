package io.raftctl.lab.cluster.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaNodeProgramTest {
  @TempDir private Path folder;

  private Path file(String name, String time) throws Exception {
    Path file = Files.createFile(folder.resolve(name));
    return Files.setLastModifiedTime(file, FileTime.from(Instant.parse(time)));
  }

  @Test
  void cacheIsOutOfDateOnlyIfTheJarIsNewer() throws Exception {
    Path jar = file("jar", "2026-01-01T00:00:10Z");
    assertThat(JavaNodeProgram.isUpToDate(file("later", "2026-01-01T00:00:11Z"), jar)).isTrue();
    assertThat(JavaNodeProgram.isUpToDate(file("same", "2026-01-01T00:00:10Z"), jar)).isTrue();
    assertThat(JavaNodeProgram.isUpToDate(file("earlier", "2026-01-01T00:00:09Z"), jar)).isFalse();
    assertThat(JavaNodeProgram.isUpToDate(folder.resolve("none"), jar)).isFalse();
  }
}
