package io.raftctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Problem;
import io.raftctl.api.file.FileErrors;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FileErrorsTest {
  @Test
  void failedActionSaysWhatToDo() {
    for (IOException e :
        List.of(
            new NoSuchFileException("f"),
            new AccessDeniedException("f"),
            new FileAlreadyExistsException("f"),
            new NotDirectoryException("f"),
            new FileSystemException("f", null, "Read-only file system"),
            new IOException("Input/output error"),
            new IOException())) {
      Problem problem = FileErrors.failed("cannot write f", e).problem();
      assertThat(problem.message()).startsWith("cannot write f: ").doesNotContain("null");
      assertThat(problem.hint()).as(problem.message()).isNotEmpty();
    }
    assertThat(FileErrors.failed("a", new IOException("No space left on device")).problem().hint())
        .isEqualTo("make room on this file system");
  }

  @Test
  void errorWithItsOwnHintKeepsIt() {
    Problem problem = FileErrors.problem(new IOException("cannot write f; choose another file"));
    assertThat(problem.message()).isEqualTo("cannot write f");
    assertThat(problem.hint()).isEqualTo("choose another file");
  }
}
