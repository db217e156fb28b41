package io.raftctl.lab.testraft.mit;

import io.raftctl.lab.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Lets the adapter pause a goroutine right before it sends on `applyCh`. The lines keep their
/// numbers.
final class ApplyPauses {
  private static final Pattern CHANNEL =
      Pattern.compile("(\\w+)\\s+\\*?chan\\s*(?:<-)?\\s*\\*?(?:\\w+\\.)?ApplyMsg\\b");
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package\\s+(\\w+)");

  private ApplyPauses() {}

  /// @param copy the folder with the copy of the student's package
  static void insert(Path copy) throws IOException {
    Map<Path, String> sources = new TreeMap<>();
    try (Stream<Path> files = Files.list(copy)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    String channels =
        matches(CHANNEL, String.join("\n", sources.values()))
            .distinct()
            .collect(Collectors.joining("|", "applyCh|", ""));
    Pattern send =
        Pattern.compile(
            "(?m)(^|[{;])([ \\t]*\\*?(?:\\w+\\.)*(?=\\w)(?:" + channels + ")[ \\t]*<-)");
    String name = "raft";
    for (Map.Entry<Path, String> source : sources.entrySet()) {
      String code = source.getValue();
      Files.writeString(
          source.getKey(),
          send.matcher(code).replaceAll("$1 raftctlPause();$2"),
          StandardCharsets.ISO_8859_1);
      if (code.contains("func Make(")) {
        name = matches(PACKAGE, code).findFirst().orElse(name);
      }
    }
    Files.writeString(
        copy.resolve("raftctl_pause.go"),
        Resources.text(ApplyPauses.class, "pause.go.txt").replace("PACKAGE", name));
  }

  private static Stream<String> matches(Pattern pattern, String code) {
    return pattern.matcher(code).results().map(match -> match.group(1));
  }
}
