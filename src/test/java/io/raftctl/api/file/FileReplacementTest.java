package io.raftctl.api.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileReplacementTest {
  @TempDir private Path folder;

  /// As two backups that began at the same time.
  @Test
  void contentsOfTwoWritersDoNotMix() throws IOException {
    Path file = folder.resolve("file");
    try (FileReplacement first = FileReplacement.of(file);
        FileReplacement second = FileReplacement.of(file)) {
      first.content().write("first".getBytes(UTF_8));
      second.content().write("2nd".getBytes(UTF_8));
      first.finishDurably();
      assertThat(file).hasContent("first");
      second.finishDurably();
      assertThat(file).hasContent("2nd");
    }
    assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
  }

  @Test
  void unfinishedContentLeavesTheOldOne() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");
    try (FileReplacement replacement = FileReplacement.of(file)) {
      replacement.content().write("ne".getBytes(UTF_8));
    }
    assertThat(file).hasContent("old");
    assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
  }

  /// Ctrl-C at the prompt ends a simulation, whose page is written then.
  @Test
  void interruptedThreadWritesTheFile() throws IOException {
    Path file = folder.resolve("file");
    Thread.currentThread().interrupt();
    try (FileReplacement replacement = FileReplacement.of(file)) {
      replacement.content().write("new".getBytes(UTF_8));
      replacement.finishDurably();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(file).hasContent("new");
  }

  @Test
  void linksInACircleAreRefused() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("link"));
    assertThatThrownBy(() -> FileReplacement.of(link)).isInstanceOf(FileSystemLoopException.class);
  }
}
