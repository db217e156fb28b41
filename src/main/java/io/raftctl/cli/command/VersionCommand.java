package io.raftctl.cli.command;

import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.Resources;
import java.io.IOException;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.util.Properties;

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
  public ExitCode run(Report report) throws IOException {
    String commit = build().getProperty("commit", "unknown");
    if (report.json()) { // The text does not wait for usesCache(), which is slow.
      report.line(
          JsonData.of("version", version())
              .and("commit", commit)
              .and("java", String.valueOf(Runtime.version()))
              .and("aotCache", usesCache()));
    } else {
      report.line("raftctl " + version() + " (" + commit + ")");
    }
    return ExitCode.DONE;
  }

  /// Whether this process uses the AOT cache for short commands.
  private static boolean usesCache() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(argument -> argument.startsWith("-XX:AOTCache="));
  }

  /// The version of this build, such as 0.2.0.
  public static String version() throws IOException {
    return build().getProperty("version", "unknown");
  }

  private static Properties build() throws IOException {
    Properties build = new Properties();
    build.load(
        new StringReader(Resources.text(VersionCommand.class, "/io/raftctl/build.properties")));
    return build;
  }
}
