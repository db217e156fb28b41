package io.raftctl.mutants;

import io.raftctl.cli.Main;
import io.raftctl.testing.Depth;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles mutants and runs checks on each, in a process of its own. The classes of the product do
/// not change: those of the mutant precede them on the class path.
///
/// @param root of the project
/// @param folder for output; every mutant gets a folder in it
/// @param classPath of the tests
/// @param limit for all checks of one mutant
record MutantTester(Path root, Path folder, String classPath, Duration limit) {
  /// Uses the class path of the running tests.
  static MutantTester here(Duration limit) {
    Path root = Path.of(System.getProperty("raftctl.basedir", ".")).toAbsolutePath();
    String own = System.getProperty("java.class.path");
    String classPath = System.getProperty("surefire.test.class.path", own);
    return new MutantTester(root, root.resolve("target/mutants"), classPath, limit);
  }

  /// Runs the checks in their order, up to the first failure.
  MutantResult test(Mutant mutant, List<Check> checks) throws IOException, InterruptedException {
    Path home = folder.resolve(mutant.name());
    Path classes = emptied(home.resolve("classes"));
    String complaint = compile(mutant.apply(root), home.resolve("src"), classes);
    return complaint.isEmpty() ? run(classes, home, checks) : new MutantResult.Broken(complaint);
  }

  /// Runs a command of raftctl with the mutant.
  ///
  /// @return its standard output and standard error, or the errors of the compiler
  String outputOf(Mutant mutant, String... arguments) throws IOException, InterruptedException {
    Path home = folder.resolve(mutant.name());
    Path classes = emptied(home.resolve("classes"));
    String complaint = compile(mutant.apply(root), home.resolve("src"), classes);
    return complaint.isEmpty()
        ? output(classes, home, Main.class, List.of(arguments)).orElse("no end in time")
        : complaint;
  }

  /// Creates a folder. If it exists, its content is deleted: an earlier version of the mutant may
  /// have changed other classes.
  private static Path emptied(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    return Files.createDirectories(folder);
  }

  /// Runs the checks without a mutant: all of them must pass.
  ///
  /// @param name the name of a folder for their output
  MutantResult checkOriginal(String name, List<Check> checks)
      throws IOException, InterruptedException {
    Path home = Files.createDirectories(folder.resolve(name));
    return run(home, home, checks);
  }

  /// @return the errors of the compiler; empty if there are none
  private String compile(SortedMap<String, String> sources, Path copies, Path classes)
      throws IOException {
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = copies.resolve(source.getKey());
      Files.createDirectories(file.getParent());
      files.add(Files.writeString(file, source.getValue()));
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter complaints = new StringWriter();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      List<String> options =
          List.of("-d", "" + classes, "-cp", classPath, "-proc:none", "-nowarn", "-Xlint:none");
      boolean done =
          compiler
              .getTask(
                  complaints,
                  manager,
                  null,
                  options,
                  null,
                  manager.getJavaFileObjectsFromPaths(files))
              .call();
      return done ? "" : "does not compile: " + complaints;
    }
  }

  private MutantResult run(Path classes, Path home, List<Check> checks)
      throws IOException, InterruptedException {
    return output(classes, home, CheckProcess.class, checks.stream().map(Check::argument).toList())
        .map(MutantResult::in)
        .orElse(new MutantResult.Broken("no verdict within " + limit.toMinutes() + " minutes"));
  }

  /// @return empty if the process does not end within the limit
  private Optional<String> output(Path classes, Path home, Class<?> main, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-ea", "-XX:+UseSerialGC", "-Xmx1g"));
    command.add("-XX:TieredStopAtLevel=" + Depth.count(1, 4));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(List.of("-Draftctl.basedir=" + root, "-Draftctl.depth=full"));
    command.addAll(List.of("-cp", classes + File.pathSeparator + classPath));
    command.add(main.getName());
    command.addAll(arguments);
    Path output = home.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        return Optional.empty();
      }
    } finally {
      process.destroyForcibly();
    }
    return Optional.of(Files.readString(output));
  }
}
