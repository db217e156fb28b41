package io.raftctl.cli.command;

import com.grack.nanojson.JsonObject;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.Properties;

/// `version`: prints the version.
public final class VersionCommand extends Subcommand {
  @Override
  protected String help() {
    return "Print the version and the commit.";
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Properties build = build();
    String version = version();
    String commit = build.getProperty("commit", "unknown");
    String java = String.valueOf(Runtime.version());
    if (report.json()) {
      JsonObject json = new JsonObject();
      json.put("version", version);
      json.put("commit", commit);
      json.put("java", java);
      json.put("aotCache", usesCache());
      report.line(json);
    } else {
      report.line("raftctl " + version + " (" + commit + ")");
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
    try (InputStream in =
        VersionCommand.class.getResourceAsStream("/io/raftctl/build.properties")) {
      if (in != null) {
        build.load(in);
      }
    }
    return build;
  }
}
