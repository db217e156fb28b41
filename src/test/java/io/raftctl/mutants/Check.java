package io.raftctl.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A check that may catch a bug: some classes of tests, or seeds of the simulator.
///
/// @param name in the table of results
/// @param tests names of classes; empty for the simulator
/// @param seeds the number of seeds, which begin at 1; 0 for tests
record Check(String name, List<String> tests, long seeds) {
  /// The name of the check by the simulator.
  static final String SIMULATOR = "simulator";

  /// The name of the checks by stories in the simulator, which no seed draws.
  private static final String SCRIPTED = "scripted simulation";

  /// The bugs from this number up to the next constant concern the start and the end of a node.
  private static final int LIFECYCLE_FIRST = 90;

  private static final int LIFECYCLE_LAST = 97;
  private static final int FORWARDED_TWICE = 98;
  private static final int FAILING_PROGRAM = 100;
  private static final int NOT_REPAIRED = 83;
  private static final int SEALED_HISTORY = 88;
  private static final int SECOND_CLUSTER = 76;
  private static final int STRANGER_AS_MEMBER = 105;

  private static final String RAFT = "io/raftctl/raft";
  private static final String STORAGE = "io/raftctl/storage";
  private static final String ADMIN = "io/raftctl/service/admin";
  private static final String SERVER = "io/raftctl/server";
  private static final Path TESTS = Path.of("src/test/java");

  /// The checks that may catch the mutant, the simulator last. Tests of a layer are included only
  /// if the mutant changes that layer.
  static List<Check> of(Mutant mutant, Path root, long seeds) throws IOException {
    List<Check> all = new ArrayList<>();
    if (mutant.isIn(RAFT)) {
      all.addAll(ofTheCore(root));
    }
    if (mutant.isIn(STORAGE)) {
      all.addAll(ofTheStorage(root));
    }
    if (mutant.isIn(ADMIN)) {
      // It simulates hours, which is longer than any seed runs.
      all.add(new Check(SCRIPTED, List.of("io.raftctl.lab.simulation.TokenExpiryTest"), 0));
    }
    if ((mutant.bug() >= LIFECYCLE_FIRST && mutant.bug() <= LIFECYCLE_LAST)
        || mutant.bug() == SECOND_CLUSTER
        || mutant.bug() == STRANGER_AS_MEMBER) {
      all.addFirst(
          new Check(
              SCRIPTED, List.of("io.raftctl.lab.simulation.world.LifecycleSimulationTest"), 0));
    }
    if (mutant.bug() == FORWARDED_TWICE) {
      all.addFirst(
          new Check(
              SCRIPTED,
              List.of("io.raftctl.lab.simulation.world.ForwardedWritesSimulationTest"),
              0));
    }
    if (mutant.bug() == FAILING_PROGRAM) {
      all.addFirst(
          new Check(
              SCRIPTED, List.of("io.raftctl.lab.simulation.ProgramFailuresSimulationTest"), 0));
    }
    if (mutant.bug() == NOT_REPAIRED && mutant.isIn(RAFT)) {
      all.addFirst(
          new Check(
              SCRIPTED, List.of("io.raftctl.lab.simulation.world.RemovalRepairSimulationTest"), 0));
    }
    if (mutant.bug() == SEALED_HISTORY) {
      all.add(
          new Check(
              SCRIPTED, List.of("io.raftctl.lab.simulation.world.BlockRepairSimulationTest"), 0));
    }
    SortedSet<String> layers = new TreeSet<>();
    mutant.edits().forEach(edit -> layers.add(layer(edit.file())));
    layers.remove(RAFT);
    layers.remove(STORAGE);
    if (layers.remove(SERVER)) {
      // All tests of this layer take ten minutes, and need a browser and etcd.
      List<String> tests =
          List.of("io.raftctl.server.LargeMessageTest", "io.raftctl.server.http.ClientPortTest");
      all.add(new Check("tests of the ports", tests, 0));
    }
    for (String layer : layers) {
      all.add(new Check("unit tests", testsBelow(root, layer, new TreeSet<>()), 0));
    }
    all.add(new Check(SIMULATOR, List.of(), seeds));
    return all;
  }

  /// The checks of all these mutants, without repetitions.
  static List<Check> of(List<Mutant> mutants, Path root, long seeds) throws IOException {
    List<Check> all = new ArrayList<>();
    for (Mutant mutant : mutants) {
      of(mutant, root, seeds).stream().filter(it -> !all.contains(it)).forEach(all::add);
    }
    return all;
  }

  private static List<Check> ofTheCore(Path root) throws IOException {
    SortedSet<String> named = new TreeSet<>();
    return List.of(
        named("paper tests", named, "io.raftctl.raft.RaftPaperTest"),
        named(
            "hazard tests",
            named,
            "io.raftctl.raft.RaftHazardTest",
            "io.raftctl.raft.RaftPreVoteHazardTest"),
        named("scenarios", named, "io.raftctl.raft.ScenarioTest"),
        new Check("core tests", testsBelow(root, RAFT, named), 0));
  }

  private static List<Check> ofTheStorage(Path root) throws IOException {
    SortedSet<String> named = new TreeSet<>();
    Check crashes =
        named(
            "crash points",
            named,
            "io.raftctl.storage.CrashTest",
            "io.raftctl.storage.FailureTest",
            "io.raftctl.storage.RotTest");
    return List.of(new Check("unit tests", testsBelow(root, STORAGE, named), 0), crashes);
  }

  private static Check named(String name, SortedSet<String> named, String... tests) {
    named.addAll(List.of(tests));
    return new Check(name, List.of(tests), 0);
  }

  /// The folder of a file's layer, such as `io/raftctl/node` for
  /// `io/raftctl/node/space/MemoryGuard.java`.
  private static String layer(String file) {
    Path path = Path.of(file);
    return path.subpath(0, Math.min(3, path.getNameCount() - 1)).toString().replace('\\', '/');
  }

  /// The unit tests of a package and the packages below it, except those in `elsewhere`.
  private static List<String> testsBelow(Path root, String folder, SortedSet<String> elsewhere)
      throws IOException {
    Path tests = root.resolve(TESTS);
    if (!Files.isDirectory(tests.resolve(folder))) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(tests.resolve(folder))) {
      return files
          .map(file -> tests.relativize(file).toString().replace('\\', '/'))
          .filter(it -> it.endsWith("Test.java") && !it.endsWith("EndToEndTest.java"))
          .map(it -> it.substring(0, it.length() - ".java".length()).replace('/', '.'))
          .filter(it -> !elsewhere.contains(it) && !it.endsWith(".SimulationTest"))
          .sorted()
          .toList();
    }
  }

  /// The check as an argument of a command: `name=test,test` or `name=1..seeds`.
  String argument() {
    return name + "=" + (seeds > 0 ? "1.." + seeds : String.join(",", tests));
  }

  /// @param argument the result of [#argument()]
  static Check parse(String argument) {
    int equals = argument.indexOf('=');
    String name = argument.substring(0, equals);
    String what = argument.substring(equals + 1);
    return what.startsWith("1..")
        ? new Check(name, List.of(), Long.parseLong(what.substring(3)))
        : new Check(name, Stream.of(what.split(",")).filter(it -> !it.isEmpty()).toList(), 0);
  }
}
