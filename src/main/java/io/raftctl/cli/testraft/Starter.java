package io.raftctl.cli.testraft;

import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.Named;
import io.raftctl.lab.Resources;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/// A program with the plumbing of the protocol, and with empty handlers for Figure 2.
enum Starter implements Named {
  PYTHON("my_raft.py", "python3"),
  JAVA("MyRaft.java", "java"),
  GO("my_raft.go", "go run");

  private final String file;
  private final String runner;

  Starter(String file, String runner) {
    this.file = file;
    this.runner = runner;
  }

  /// Writes it into the current directory. An existing file may be days of work, and stays.
  ExitCode write(Report report) {
    try {
      Files.writeString(
          report.console().directory().resolve(file),
          Resources.text(Starter.class, file + ".txt"),
          StandardOpenOption.CREATE_NEW);
    } catch (FileAlreadyExistsException e) {
      return report.failed(file + " exists already", "move it away, or use another directory");
    } catch (IOException e) {
      throw FileErrors.failed("cannot write " + file, e);
    }
    String next = "raftctl test-raft --stage election -- " + runner + " " + file;
    report.print(
        "wrote %s; fill in its handlers, and test them with:\n  %s".formatted(file, next),
        JsonData.of("file", file).and("command", next));
    return ExitCode.DONE;
  }
}
