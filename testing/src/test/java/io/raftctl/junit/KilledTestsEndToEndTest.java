package io.raftctl.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/// Uses the extension in a process that is killed. It runs on a Java from 17 to 24 if this machine
/// has one.
@Tag("end-to-end")
class KilledTestsEndToEndTest {
  private static final String PROGRAM =
      """
      import io.raftctl.junit.RaftctlCluster;

      public class Program {
        public static void main(String[] arguments) throws Exception {
          var leader = RaftctlCluster.start(2).leader();
          System.out.println(leader.endpoint().getPort() + " " + leader.log().getParent());
          System.in.read();
        }
      }
      """;

  /// The version in the file `release` of a Java that can run the program, but not the nodes.
  private static final Pattern OLDER = Pattern.compile("(?m)^JAVA_VERSION=\"(1[7-9]|2[0-4])\\b");

  @TempDir private Path folder;

  private static Path java() throws Exception {
    Path here = Path.of(System.getProperty("java.home"));
    try (Stream<Path> homes = Files.list(here.resolveSibling("."))) {
      return homes
          .filter(KilledTestsEndToEndTest::isOlder)
          .findFirst()
          .orElse(here)
          .resolve("bin/java");
    }
  }

  private static boolean isOlder(Path home) {
    try {
      return Files.isExecutable(home.resolve("bin/javac"))
          && OLDER.matcher(Files.readString(home.resolve("release"))).find();
    } catch (IOException e) {
      return false; // Its version is unknown.
    }
  }

  private static String place(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  private static ConditionFactory awaitThat(String what) {
    return await(what).atMost(1, TimeUnit.MINUTES);
  }

  @Test
  void nodesEndWithTheTestsAndTheirDataIsDeletedLater() throws Exception {
    Path program = Files.writeString(folder.resolve("Program.java"), PROGRAM);
    String classes =
        String.join(
            File.pathSeparator,
            place(RaftctlCluster.class),
            place(Extension.class),
            place(AnnotationSupport.class),
            place(TestAbortedException.class));
    Path out = folder.resolve("out");
    ProcessBuilder builder =
        new ProcessBuilder(java().toString(), "-cp", classes, program.toString())
            .redirectOutput(out.toFile())
            .redirectError(folder.resolve("err").toFile());
    builder.environment().put("RAFTCTL_JAR", System.getProperty("raftctl.jar"));
    Process tests = builder.start();
    awaitThat("there is a cluster")
        .until(() -> {
          assertThat(tests.isAlive()).as(Files.readString(folder.resolve("err"))).isTrue();
          return Files.readString(out).endsWith("\n");
        });
    List<String> words = List.of(Files.readString(out).strip().split(" "));
    int port = Integer.parseInt(words.get(0));
    assertThat(RandomPorts.isFree(port)).isFalse();

    tests.destroyForcibly().waitFor();

    awaitThat("the node has ended").until(() -> RandomPorts.isFree(port));
    awaitThat("the next cluster deletes the data")
        .until(() -> {
          TestFolder.create().delete();
          return !Files.exists(Path.of(words.get(1)));
        });
  }
}
