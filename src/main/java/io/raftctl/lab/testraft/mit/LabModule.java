package io.raftctl.lab.testraft.mit;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.Resources;
import io.raftctl.lab.testraft.network.Feature;
import io.raftctl.lab.testraft.network.Processes;
import io.raftctl.lab.testraft.network.Programs;
import io.raftctl.system.file.TextReader;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Go module with a copy of the student's Raft, the packages that it imports, and the adapter.
/// The adapter replaces the lab's network and harness.
public final class LabModule {
  /// The adapter's files, and their places in the module.
  private static final List<String> ADAPTER =
      List.of(
          "main",
          "rpc",
          "store",
          "applymsg",
          "contract",
          "snapshot",
          "disk",
          "watchdog",
          "labrpc/labrpc",
          "tester1/persister",
          "tester1/tester");

  private static final int ADAPTER_GO_VERSION = 13;

  /// Go compiles code without a `go.mod` by the rules of this version.
  private static final int GOPATH_GO_VERSION = 21;

  /// The harness has files with these names, and so may the student.
  private static final List<String> HARNESS_FILES =
      List.of("config.go", "test.go", "server.go", "proxy.go");

  /// Go ignores names that start with a dot or an underscore, such as the `._raft.go` of macOS.
  private static final Pattern SOURCE = Pattern.compile("[^._].*(?<!_test)\\.go");

  private static final Pattern HARNESS_CODE =
      Pattern.compile("\"testing\"|labrpc\\.MakeNetwork|\\brfsrv\\b|\\bRfproxy\\b");
  private static final Pattern MISSING_IN_HARNESS =
      Pattern.compile("(?:undefined: tester\\.|tester\\.Persister has no field or method )(\\w+)");
  private static final Pattern GO_VERSION = Pattern.compile("(?m)^go\\s+1\\.([0-9]+)");

  private final Path raft;
  private final Path module;
  private final GoCompiler go;

  private LabModule(Path raft, Path module, GoCompiler go) {
    this.raft = raft;
    this.module = module;
    this.go = go;
  }

  /// Builds the program, and returns its nodes.
  ///
  /// @param lab the student's folder
  /// @param run the folder that gets the module and the program
  public static Programs build(Path lab, Path run, boolean detectsRaces)
      throws IOException, InterruptedException {
    Path raft = LabPackage.find(lab);
    Path module = Files.createDirectory(run.resolve("build")).toAbsolutePath();
    GoCompiler go = new GoCompiler(module);
    LabModule copy = new LabModule(raft, module, go);
    copy.write();
    Path program = module.resolve("node.exe"); // Windows needs the ending.
    copy.compile(program, detectsRaces);
    UserProgram node =
        new UserProgram(List.of(program.toString()), Map.of("GORACE", "halt_on_error=1"), module);
    return new Processes(_ -> node, EnumSet.allOf(Feature.class), Processes.Stdout.MESSAGES, run);
  }

  private void write() throws IOException {
    for (String file : ADAPTER) {
      Path target = module.resolve(file + ".go");
      Files.createDirectories(target.getParent());
      Files.writeString(target, Resources.text(LabModule.class, target.getFileName() + ".txt"));
    }
    LabImports imports = new LabImports(raft, goMod(), go);
    for (Path folder = imports.nextPackage(); folder != null; folder = imports.nextPackage()) {
      copy(folder, imports);
    }
    ApplyPauses.insert(module.resolve(imports.nameOf(raft)));
    writeGoMod(imports.hasLibrary());
  }

  /// Students add functions to the harness, such as methods of the persister. The files with those
  /// are copied when the compiler asks for them, because the rest of the harness needs its network.
  private void compile(Path program, boolean detectsRaces)
      throws IOException, InterruptedException {
    Set<Path> copied = new HashSet<>();
    while (true) {
      try {
        go.build(program, detectsRaces);
        return;
      } catch (ClusterException e) {
        Matcher missing = MISSING_IN_HARNESS.matcher(e.problem().message());
        Path file = missing.find() ? harnessFileWith(missing.group(1)) : null;
        if (file == null || !copied.add(file)) {
          throw e;
        }
        Files.write(
            module.resolve("tester1").resolve(file.getFileName()), Files.readAllBytes(file));
      }
    }
  }

  private @Nullable Path harnessFileWith(String name) throws IOException {
    Path harness = raft.resolveSibling("tester1");
    if (!Files.isDirectory(harness)) {
      return null;
    }
    Pattern declaration =
        Pattern.compile("(?m)^(func( \\(\\w+ \\*Persister\\))?|var|const|type) " + name + "\\b");
    try (DirectoryStream<Path> files = Files.newDirectoryStream(harness, "*.go")) {
      for (Path file : files) {
        if (LabPackage.contains(file, declaration)) {
          return file;
        }
      }
    }
    return null;
  }

  /// Keeps the student's language version, and the libraries that Go has in its cache.
  ///
  /// @param hasLibrary false if only other labs need the libraries
  private void writeGoMod(boolean hasLibrary) throws IOException {
    Path own = goMod();
    String text = own == null ? "" : TextReader.text(own, own.toString());
    Matcher named = GO_VERSION.matcher(text);
    int version =
        named.find()
            ? Integer.parseInt(named.group(1))
            : Math.min(go.minorVersion(), GOPATH_GO_VERSION);
    version = Math.max(version, ADAPTER_GO_VERSION);
    go.require(version);
    String libraries = hasLibrary ? text.replaceAll("(?m)^(module|go|toolchain)\\s.*", "") : "";
    Files.writeString(module.resolve("go.mod"), "module lab\n\ngo 1." + version + "\n" + libraries);
    if (own != null && Files.exists(own.resolveSibling("go.sum"))) {
      Files.write(module.resolve("go.sum"), Files.readAllBytes(own.resolveSibling("go.sum")));
    }
  }

  private @Nullable Path goMod() {
    Path folder = raft;
    while (folder != null && !Files.isRegularFile(folder.resolve("go.mod"))) {
      folder = folder.getParent();
    }
    return folder == null ? null : folder.resolve("go.mod");
  }

  /// The first line makes errors and panics name the student's own file.
  private void copy(Path folder, LabImports imports) throws IOException {
    Path target = Files.createDirectories(module.resolve(imports.nameOf(folder)));
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        String name = file.getFileName().toString();
        if (!SOURCE.matcher(name).matches()) {
          continue;
        }
        String code = TextReader.text(file, file.toString());
        if (!(HARNESS_FILES.contains(name) && HARNESS_CODE.matcher(code).find())) {
          String origin = "//line " + file + ":1:1\n";
          Files.writeString(target.resolve(name), origin + imports.rewrite(code, folder));
        }
      }
    }
  }
}
