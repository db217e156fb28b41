package io.raftctl.cli.command;

import io.raftctl.api.Build;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.terminal.Report;
import java.lang.management.ManagementFactory;

/// `version`: prints the version.
public final class VersionCommand extends Subcommand {
  @Override
  protected String help() {
    return """
    Print the version and the commit.

    Examples:
      raftctl version -o json
    """;
  }

  @Override
  public ExitCode run(Report report) {
    String commit = Build.commit();
    if (report.json()) { // The text does not wait for usesCache(), which is slow.
      report.line(
          JsonData.of("version", Build.version())
              .and("commit", commit)
              .and("java", String.valueOf(Runtime.version()))
              .and("aotCache", usesCache()));
    } else {
      report.line("raftctl " + Build.version() + " (" + commit + ")");
    }
    return ExitCode.DONE;
  }

  /// Whether this process uses the AOT cache for short commands.
  private static boolean usesCache() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(argument -> argument.startsWith("-XX:AOTCache="));
  }
}
