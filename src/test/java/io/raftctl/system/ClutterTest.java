package io.raftctl.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that the Finder, the Explorer or Git users leave do not make a directory foreign.
class ClutterTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {".DS_Store", "._identity", "Thumbs.db", "desktop.ini", ".gitkeep"})
  void directoryWithClutterCountsAsEmpty(String name) throws IOException {
    Path clutter = Files.writeString(folder.resolve(name), "theirs");

    assertThat(new ClusterDirectory(folder).prepare()).as("it was missing").isFalse();
    try (FileDisk disk = FileDisk.open(folder)) {
      assertThat(disk.list()).isEmpty();
    }
    assertThat(clutter).hasContent("theirs");
  }
}
