package io.raftctl.cli;

import io.raftctl.api.Build;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `man-pages`: writes the man pages of all commands into a directory. Installations run it.
final class ManPagesCommand extends Subcommand {
  private final PositionalParamSpec directory =
      syntax.name("0", "1", "DIR", "The directory, which is created if it is missing.");

  @Override
  protected String help() {
    return "Write the man pages of all commands into a directory.";
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Path target = report.console().directory().resolve(directory.<String>getValue());
    Files.createDirectories(target);
    for (Map.Entry<String, String> page : new ManPages(Build.version()).all().entrySet()) {
      Files.writeString(target.resolve(page.getKey()), page.getValue());
    }
    return ExitCode.DONE;
  }
}
