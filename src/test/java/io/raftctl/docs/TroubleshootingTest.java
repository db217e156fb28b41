package io.raftctl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A user finds each alert on the page, and the page quotes only messages that raftctl has.
class TroubleshootingTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir", ""));
  private static final Path PAGE = BASE.resolve("docs/operate/troubleshooting.md");

  @Test
  void pageNamesEachAlert() throws IOException {
    String rules = Files.readString(BASE.resolve("dist/monitoring/alerts.yml"));
    List<String> alerts = matches("- alert: (\\w+)", rules).toList();

    assertThat(alerts).isNotEmpty();
    assertThat(Files.readString(PAGE)).contains(alerts);
  }

  @Test
  void quotedMessagesAreInTheSource() throws IOException {
    String tables = Files.readString(PAGE).split("## Messages", 2)[1];
    List<String> fixedParts =
        matches("(?m)^\\| (`[^|]*`) \\|", tables)
            .flatMap(cell -> matches("`([^`]*)`", cell))
            .flatMap(message -> Stream.of(message.replace("etcdserver: ", "").split("…")))
            .map(String::strip)
            .toList();
    String source = source();

    assertThat(fixedParts).isNotEmpty();
    assertThat(fixedParts.stream().filter(part -> !source.contains(part))).isEmpty();
  }

  /// All of the product's code, with the parts of long strings joined.
  private static String source() throws IOException {
    StringBuilder source = new StringBuilder();
    try (Stream<Path> files = Files.walk(BASE.resolve("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        source.append(Files.readString(file).replaceAll("\"\\s*\\+ \"", ""));
      }
    }
    return source.toString();
  }

  private static Stream<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }
}
