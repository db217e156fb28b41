package io.raftctl.cli.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.page.PageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFileModeTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void historyAndPageAreForTheirOwnerAlone(boolean exist, @TempDir Path folder) throws IOException {
    Path history = folder.resolve("history.jsonl");
    Path page = folder.resolve("history.html");
    for (Path file : exist ? List.of(history, page) : List.<Path>of()) {
      Files.setPosixFilePermissions(
          Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
    }
    new HistoryFile(history).close();
    PageFile.write(page, "values");
    for (Path file : List.of(history, page)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
    }
  }
}
