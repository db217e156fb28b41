package io.raftctl.docs;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Soak;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The README and the tour show what their commands print.
@Timeout(900)
@EndToEnd
class ReadmeEndToEndTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));

  /// For all commands together. Those of the tour take minutes beside other tests.
  private static final Duration ALL_MAX = Duration.ofMinutes(12);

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

  @Test
  @LongRun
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
