package io.raftctl.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.raftctl.testing.Launcher;
import io.raftctl.testing.ProcessRun;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/// A text with `console` blocks. Each block has commands, each after a `$`, and their output. All
/// commands run in one shell, in a folder with only `dist` and `docs`, and must print the same
/// output.
///
/// The output may differ in numbers other than results, ids, the width of columns, and the nodes
/// that lead or are cut off. In a block that begins with `console exact`, numbers must be the same.
/// A block that begins with `console needs PROGRAM` runs only if that program is installed.
final class ConsoleText {

  /// The second digit of local clusters' ports: 0 in the text, 1 or 2 in a build.
  private static final char BLOCK =
      System.getenv().getOrDefault("RAFTCTL_BASE_PORT", "7001").charAt(1);

  private static final Path DOCS = Path.of(System.getProperty("raftctl.basedir"), "docs");
  private static final String NEEDS = "```console needs ";

  /// A line whose number is the result of a command, and does not vary.
  private static final String RESULT = "(exit code |\"formats\":)?[0-9]{1,3}";

  /// A number that varies between runs. The simulator's count of its rare situations does not.
  private static final String VARYING = "[0-9]++(?! rare situations)";

  private static final String MARK = "--- command ";

  /// A command with its output in the text.
  private record Step(List<String> source, List<String> output, boolean exact) {
    /// The command without prompts, and with the ports of this build.
    String command() {
      return String.join("\n", source.stream().map(line -> line.substring(2)).toList())
          .replaceAll("127\\.0\\.0\\.1:([78])0", "127.0.0.1:$1" + BLOCK);
    }
  }

  private final Path file;
  private final StartMethod method;
  private final List<String> lines;
  private final List<Step> steps;

  ConsoleText(Path file) throws Exception {
    this(file, StartMethod.LAUNCHER);
  }

  ConsoleText(Path file, StartMethod method) throws Exception {
    this.file = file;
    this.method = method;
    lines = Files.readAllLines(file);
    steps = steps(lines);
  }

  /// Runs the commands in an empty folder, which must exist until [#end], and checks their output.
  ///
  /// `-Dreadme.update` also writes the printed output into the text. The check still compares with
  /// the old text, so it fails if the output has changed.
  void check(Path folder, Duration most) throws Exception {
    assertThat(lines).as("the lines of %s", file).anyMatch(line -> line.startsWith("```console"));
    assumeFalse(steps.isEmpty(), "a program that the session needs is missing");
    List<List<String>> printed = run(folder, most);
    if (System.getProperty("readme.update") != null) {
      Files.write(file, updated(printed));
    }
    SoftAssertions all = new SoftAssertions();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      List<String> now = i < printed.size() ? printed.get(i) : List.of("(not reached)");
      all.assertThat(shape(now, step.exact))
          .as(step.command())
          .isEqualTo(shape(step.output, step.exact));
    }
    all.assertAll();
  }

  /// Ends the clusters that the text may have left behind.
  static void end(Path folder, List<String> clusters) throws Exception {
    for (String name : clusters) {
      if (Files.exists(folder.resolve("raftctl-data").resolve(name))) {
        order(
                folder,
                folder.resolve("dist/raftctl").toRealPath().toString(),
                "local-cluster",
                "stop",
                name)
            .run();
      }
    }
    // JUnit would warn of links that lead out of its folder.
    for (Path link : List.of(folder.resolve("dist"), folder.resolve("docs"))) {
      if (Files.isSymbolicLink(link)) {
        Files.delete(link);
      }
    }
  }

  private List<Step> steps(List<String> lines) {
    List<Step> steps = new ArrayList<>();
    boolean inside = false;
    boolean exact = false;
    for (String line : lines) {
      if (line.startsWith("```")) {
        inside = beginsBlockToRun(line);
        exact = line.equals("```console exact");
      } else if (inside && line.startsWith("$ ")) {
        steps.add(new Step(new ArrayList<>(List.of(line)), new ArrayList<>(), exact));
      } else if (inside && line.startsWith("> ")) {
        steps.getLast().source().add(line);
      } else if (inside) {
        steps.getLast().output().add(line);
      }
    }
    return steps;
  }

  private boolean beginsBlockToRun(String fence) {
    if (!fence.startsWith(NEEDS)) {
      return fence.startsWith("```console");
    }
    String program = fence.substring(NEEDS.length());
    // raftctl under Wine cannot run the Python of this machine.
    return (method != StartMethod.WINE || !program.equals("python3"))
        && Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private List<List<String>> run(Path folder, Duration most) throws Exception {
    Path dist = method.install(folder);
    Files.createSymbolicLink(folder.resolve("docs"), DOCS);
    // Not the link's path: the launcher has separate AOT caches for each path of its folder.
    StringBuilder script = new StringBuilder("export PATH='" + dist + "':\"$PATH\"\nexec 2>&1\n");
    script.append("trap 'kill $(jobs -p) 2>/dev/null' EXIT\n");
    for (int i = 0; i < steps.size(); i++) {
      script
          .append("echo '" + MARK + i + "'\n")
          .append(method.translate(steps.get(i).command()))
          .append('\n');
    }
    Path shell = Files.writeString(folder.resolve("commands.sh"), script);
    ProcessRun run = order(folder, "bash", shell.toString()).run(most);
    List<List<String>> printed = new ArrayList<>();
    for (String line : method.cleaned(run.out()).lines().toList()) {
      if (line.startsWith(MARK)) {
        printed.add(new ArrayList<>());
      } else {
        printed
            .getLast()
            .add(
                line.replace(folder.toRealPath().toString(), "/home/you/raftctl")
                    .replaceAll("127\\.0\\.0\\.1:([78])" + BLOCK, "127.0.0.1:$10"));
      }
    }
    return printed;
  }

  private static ProcessRun.Order order(Path folder, String... command) {
    return ProcessRun.Order.of(folder, command)
        .with(Launcher.environment())
        .with("XDG_STATE_HOME", folder.resolve("state").toString());
  }

  private List<String> updated(List<List<String>> printed) {
    List<String> updated = new ArrayList<>();
    int step = -1;
    boolean inside = false;
    for (String line : lines) {
      if (line.startsWith("```")) {
        inside = beginsBlockToRun(line);
        updated.add(line);
      } else if (!inside) {
        updated.add(line);
      } else if (line.startsWith("$ ")) {
        step++;
        updated.addAll(steps.get(step).source());
        updated.addAll(printed.get(step));
      }
    }
    return updated;
  }

  private static List<String> shape(List<String> lines, boolean exact) {
    // The width of a number can move the end of a wrapped line.
    String unwrapped = String.join("\n", lines).replaceAll("\n {8,}", " ");
    List<String> shape =
        unwrapped
            .lines()
            // On a busy machine, `status` finds the round trips long enough to report them.
            .filter(line -> !line.startsWith("round trips of the leader"))
            // A proof names the time at which a message was sent only if it arrived late.
            .map(line -> line.replaceAll(" \\(sent at [0-9.]+ s\\)", ""))
            .map(line -> line.replaceAll("[0-9a-f]{12,16}", "#"))
            .map(line -> line.replaceAll("token [0-9a-f]{8}", "token #"))
            .map(line -> line.replaceAll("\\S*/raftctl-test-raft-\\S+", "FOLDER"))
            .map(line -> exact || line.matches(RESULT) ? line : line.replaceAll(VARYING, "#"))
            .map(line -> line.replaceAll("(leader|follower|(pre-)?candidate)", "ROLE"))
            .map(line -> line.replaceAll(" +", " ").stripTrailing())
            .toList();
    boolean table = shape.stream().anyMatch(line -> line.startsWith("ID ADDRESS "));
    return table ? shape.stream().sorted().toList() : shape;
  }
}
