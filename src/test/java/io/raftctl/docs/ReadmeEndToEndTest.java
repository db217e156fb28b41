package io.raftctl.docs;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The README, the tour and the guides show what their commands print.
@Timeout(900)
@EndToEnd
class ReadmeEndToEndTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));

  /// For all commands together. Those of the tour take minutes beside other tests.
  private static final Duration ALL_MAX = Duration.ofMinutes(12);

  /// A session needs a solution of the lab, which the course's authors ask not to publish.
  private static final String WITHOUT_SESSION = "mit-lab.md";

  @TempDir private Path folder;

  @AfterEach
  void stopClusters() throws Exception {
    ConsoleText.end(folder, List.of("demo", "safe"));
  }

  @Test
  void outputsInTheReadmeAreCurrent() throws Exception {
    check("README.md");
  }

  /// The tour starts about twenty nodes.
  @Test
  @LongRun
  void outputsInTheTourAreCurrent() throws Exception {
    check("docs/use/tour.md");
  }

  @ParameterizedTest
  @MethodSource("guides")
  @LongRun
  void outputsInTheGuideAreCurrent(String guide) throws Exception {
    check(guide);
  }

  /// `-Draftctl.guides=REGEX` selects some of them.
  static List<String> guides() throws IOException {
    Pattern selected = Pattern.compile(System.getProperty("raftctl.guides", ""));
    try (Stream<Path> files = Files.walk(BASE.resolve("docs"))) {
      return files
          .filter(file -> !file.endsWith(WITHOUT_SESSION))
          .map(file -> BASE.relativize(file).toString())
          .filter(name ->
              name.matches("docs/(learn|use|operate|test)/.*\\.md") && !name.endsWith("tour.md"))
          .filter(selected.asPredicate())
          .sorted()
          .toList();
    }
  }

  @Test
  @Soak
  void readmeHoldsWithoutTheLauncher() throws Exception {
    new ConsoleText(BASE.resolve("README.md"), StartMethod.JAR).check(folder, ALL_MAX);
  }

  /// `.ci/soak systems` installs Wine, and sets the variable.
  @ParameterizedTest
  @CsvSource({"docs/use/tour.md, JAR", "README.md, WINE", "docs/use/tour.md, WINE"})
  @Soak
  @EnabledIfEnvironmentVariable(named = "RAFTCTL_TEST_SYSTEMS", matches = "required")
  void textHoldsOnOtherSystems(String file, StartMethod method) throws Exception {
    new ConsoleText(BASE.resolve(file), method).check(folder, ALL_MAX);
  }

  private void check(String file) throws Exception {
    new ConsoleText(BASE.resolve(file)).check(folder, ALL_MAX);
  }
}
