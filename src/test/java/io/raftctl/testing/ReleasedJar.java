package io.raftctl.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The jars of the releases that each later release has to work with.
public enum ReleasedJar {
  RELEASE_0_1("9f9a7b4"),
  RELEASE_0_2("045f8096");

  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));

  private final String commit;

  ReleasedJar(String commit) {
    this.commit = commit;
  }

  /// Builds the jar from the commit of the release, unless an earlier call has done so. The test is
  /// skipped in a clone without this commit.
  public Path build() throws Exception {
    Path folder = BASE.resolve("target/release-" + commit);
    Path jar = folder.resolve("dist/raftctl.jar");
    if (!Files.exists(jar)) {
      ProcessRun found =
          ProcessRun.Order.of(BASE, "git", "cat-file", "-e", commit + "^{commit}").run();
      assumeTrue(found.exit() == 0, "this clone has no commit " + commit);
      Files.createDirectories(folder);
      String build =
          "git -C \"$0\" archive "
              + commit
              + " | tar -x && mvn -B -q -Dquick -Dmaven.test.skip=true package";
      ProcessRun built =
          ProcessRun.Order.of(folder, "sh", "-c", build, BASE.toString())
              .run(Duration.ofMinutes(10));
      if (built.exit() != 0) {
        throw new AssertionError(commit + " cannot be built: " + built.out() + built.err());
      }
    }
    return jar;
  }
}
