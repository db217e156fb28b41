package io.raftctl.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun.Order;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/// Uses the extension in a process that is killed. It runs on a Java from 17 to 24 if this machine
/// has one.
@EndToEnd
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

  /// Compiles the extension and the program into the folder.
  private void compile(String libraries) throws Exception {
    Path program = Files.writeString(folder.resolve("Program.java"), PROGRAM);
    List<String> words =
        new ArrayList<>(
            List.of("--release", "17", "-proc:none", "-cp", libraries, "-d", folder.toString()));
    words.add(program.toString());
    Path sources =
        Path.of(System.getProperty("raftctl.basedir"), "testing/src/main/java/io/raftctl/junit");
    try (Stream<Path> files = Files.list(sources)) {
      files.map(Path::toString).filter(it -> !it.endsWith("package-info.java")).forEach(words::add);
    }
    ByteArrayOutputStream messages = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, messages, words.toArray(String[]::new));
    assertThat(code).as(messages.toString(UTF_8)).isZero();
  }

  @Test
  void nodesEndWithTheTestsAndTheirDataIsDeletedLater() throws Exception {
    compile(
        String.join(
            File.pathSeparator,
            place(Extension.class),
            place(AnnotationSupport.class),
            place(TestAbortedException.class)));
    String classes = String.join(File.pathSeparator, folder.toString(), place(Extension.class));
    Path out = folder.resolve("out");
    Process tests =
        Order.of(folder, java().toString(), "-cp", classes, "Program")
            .with(Launcher.environment())
            .with("RAFTCTL_JAR", System.getProperty("raftctl.jar"))
            .start(out, folder.resolve("err"));
    Await.until(
        "there is a cluster",
        () -> {
          assertThat(tests.isAlive()).as(Files.readString(folder.resolve("err"))).isTrue();
          return Files.readString(out).endsWith("\n");
        });
    List<String> words = List.of(Files.readString(out).strip().split(" "));
    int port = Integer.parseInt(words.getFirst());
    assertThat(RandomPorts.isFree(port)).isFalse();

    tests.destroyForcibly().waitFor();

    Await.until("the node has ended", () -> RandomPorts.isFree(port));
    Await.until(
        "the next cluster deletes the data",
        () -> {
          TestFolder.create().delete();
          return !Files.exists(Path.of(words.getLast()));
        });
  }
}
