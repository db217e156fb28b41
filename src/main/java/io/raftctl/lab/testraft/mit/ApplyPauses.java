package io.raftctl.lab.testraft.mit;

import io.raftctl.lab.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lets the adapter pause a goroutine right before it sends on `applyCh`. Each send on any channel
/// gets a call, and the adapter decides by the channel's type. The lines keep their numbers.
final class ApplyPauses {
  /// The start of a send. Its channel is evaluated twice, so it may contain no call.
  private static final String SEND =
      "(?!\\*?(?:chan|return|case|if|for|switch|range)\\b)"
          + "(?<channel>\\*?[A-Za-z_]\\w*+(?:\\.\\w++|\\[[\\w.]*+])*+)[ \\t]*<-(?!\\s*chan\\b)";

  private static final Pattern STATEMENT = Pattern.compile("(?m)(?<=^|[{;])[ \\t]*+" + SEND);
  private static final Pattern CASE = Pattern.compile("\\bcase[ \\t]++" + SEND);
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package\\s+(\\w+)");

  private ApplyPauses() {}

  /// @param copy the folder with the copy of the student's package
  static void insert(Path copy) throws IOException {
    String name = "raft";
    try (Stream<Path> files = Files.list(copy)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        String code = Files.readString(file);
        Files.writeString(file, withPauses(code));
        Matcher declared = PACKAGE.matcher(code);
        if (code.contains("func Make(") && declared.find()) {
          name = declared.group(1);
        }
      }
    }
    Files.writeString(
        copy.resolve("raftctl_pause.go"),
        Resources.text(ApplyPauses.class, "pause.go.txt").replace("PACKAGE", name));
  }

  private static String withPauses(String code) {
    String statements = STATEMENT.matcher(code).replaceAll("RaftctlBeforeSend(${channel});$0");
    return CASE.matcher(statements).replaceAll("case <-raftctlInSelect(${channel}): panic(0); $0");
  }
}
