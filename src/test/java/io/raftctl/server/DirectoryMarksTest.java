package io.raftctl.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryMarksTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void directoryStaysWithItsKindOfStateMachine(boolean hasProgram) throws IOException {
    StateMachineFile first = new StateMachineFile(folder, hasProgram);
    first.requireSame();
    first.write(_ -> {});
    first.requireSame();
    assertThatThrownBy(new StateMachineFile(folder, !hasProgram)::requireSame)
        .hasMessageContaining("holds the data of");
  }

  @Test
  void interruptedMoveIsContinuedAndEarlierCopiesStay() throws IOException {
    for (String file :
        List.of(
            "rolled-back-1/outdated",
            "rolled-back-1/hard-state",
            "rolled-back-2/identity",
            "hard-state",
            "outdated")) {
      Files.createDirectories(folder.resolve(file).getParent());
      Files.writeString(folder.resolve(file), file);
    }
    try (FileDisk disk = FileDisk.open(folder)) {
      assertThat(new OutdatedDirectory(folder).setAside(disk).toFile().list())
          .containsExactlyInAnyOrder("identity", "hard-state", "outdated");
      assertThat(disk.list()).isEmpty();
    }
    assertThat(folder.resolve("rolled-back-1/hard-state")).hasContent("rolled-back-1/hard-state");
  }
}
