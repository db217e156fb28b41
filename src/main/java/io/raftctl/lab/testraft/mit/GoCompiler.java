package io.raftctl.lab.testraft.mit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The user's Go, which is never allowed to download anything.
final class GoCompiler {
  private static final Pattern VERSION = Pattern.compile("go1\\.([0-9]+)");
  private static final Pattern COMPILE_ERROR = Pattern.compile("(\\S.*?\\.go)(:[0-9]+.*)");
  private static final String INSTALL = "install Go from go.dev/dl, and put it on your PATH";
  private static final Map<String, String> OFFLINE =
      Map.of(
          "GOPROXY",
          "off",
          "GOTOOLCHAIN",
          "local",
          "GO111MODULE",
          "on",
          "GOWORK",
          "off",
          "GOFLAGS",
          "-mod=mod");

  private final Path module;
  private final Path root;
  private final int minorVersion;

  /// @param module the folder in which it runs
  GoCompiler(Path module) throws InterruptedException {
    this.module = module;
    Matcher version = VERSION.matcher(run(List.of("version")));
    this.minorVersion = version.find() ? Integer.parseInt(version.group(1)) : 0;
    this.root = Path.of(run(List.of("env", "GOROOT")).strip());
  }

  /// The N of Go 1.N.
  int minorVersion() {
    return minorVersion;
  }

  /// An older Go may compile the code with another meaning, as Go 1.21 does with loop variables.
  void require(int minor) {
    if (minorVersion < minor) {
      throw ClusterException.unavailable(
          "the lab needs Go 1.%d, and 'go' is 1.%d".formatted(minor, minorVersion), INSTALL);
    }
  }

  boolean isStandard(String importPath) {
    return !importPath.startsWith(".")
        && Files.isDirectory(root.resolve("src").resolve(importPath));
  }

  void build(Path program, boolean detectsRaces) throws InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("build", "-o", program.toString()));
    if (detectsRaces) {
      arguments.add("-race");
    }
    var _ = run(arguments);
  }

  private String run(List<String> arguments) throws InterruptedException {
    List<String> words = new ArrayList<>(List.of("go"));
    words.addAll(arguments);
    try {
      Process go =
          new UserProgram(words, OFFLINE, module).builder().redirectErrorStream(true).start();
      String output = new String(go.getInputStream().readAllBytes(), UTF_8);
      if (go.waitFor() != 0) {
        throw failure(output);
      }
      return output;
    } catch (IOException e) {
      throw ClusterException.unavailable("the lab needs Go, and 'go' cannot be run", INSTALL);
    }
  }

  /// Go names a file by its path from the module, if that is shorter.
  private ClusterException failure(String output) {
    if (output.contains("-race requires cgo")) {
      return ClusterException.unavailable(
          "Go's race detector needs cgo, which is off",
          "install a C compiler and set CGO_ENABLED=1, or leave out --race");
    }
    List<String> lines = output.lines().filter(line -> !line.startsWith("#")).toList();
    String first =
        lines.stream()
            .map(COMPILE_ERROR::matcher)
            .filter(Matcher::matches)
            .findFirst()
            .map(error -> module.resolve(error.group(1)).normalize() + error.group(2))
            .orElse(String.join(" ", lines));
    return ClusterException.unavailable(
        "the lab does not compile: " + first,
        output.contains("GOPROXY=off")
            ? "raftctl downloads nothing, so run 'go mod download' in your lab first"
            : "correct that, and run test-raft again");
  }
}
