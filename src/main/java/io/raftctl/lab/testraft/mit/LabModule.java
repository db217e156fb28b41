package io.raftctl.lab.testraft.mit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.lab.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Go module with a copy of the student's Raft, the packages that it imports, and the adapter.
///
/// The lab's generations import through GOPATH, by relative paths or by a module's name. All these
/// imports are rewritten to the module `lab`, where the adapter replaces the network and the
/// harness.
public final class LabModule {
  /// The adapter's files, and their places in the module.
  private static final List<String> ADAPTER =
      List.of("main", "rpc", "store", "disk", "watchdog", "labrpc/labrpc", "tester1/tester");

  private static final List<String> REPLACED = List.of("labrpc", "tester1");
  private static final int ADAPTER_GO_VERSION = 13;

  /// Go compiles code without a `go.mod` by the rules of this version.
  private static final int GOPATH_GO_VERSION = 21;

  /// The harness has files with these names, and so may the student.
  private static final List<String> HARNESS_FILES =
      List.of("config.go", "test.go", "server.go", "proxy.go");

  private static final Pattern HARNESS_CODE =
      Pattern.compile("\"testing\"|labrpc\\.MakeNetwork|\\brfsrv\\b|\\bRfproxy\\b");
  private static final Pattern IMPORTS = Pattern.compile("(?m)^import\\s*(\\((//.*|[^)])*+\\)|.*)");
  private static final Pattern IMPORT_PATH =
      Pattern.compile("(?m)^((?:import)?[ \\t(]*[\\w.]*[ \\t]*)\"([^\"]+)\"");
  private static final Pattern GO_VERSION = Pattern.compile("(?m)^go\\s+1\\.([0-9]+)");
  private static final String BYTE_ORDER_MARK = new String("\uFEFF".getBytes(UTF_8), ISO_8859_1);

  private final Path raft;
  private final Path module;
  private final GoCompiler go;

  /// The name in the module of each of the student's folders.
  private final Map<Path, String> names = new HashMap<>();

  private final Queue<Path> uncopied = new ArrayDeque<>();

  private LabModule(Path raft, Path module, GoCompiler go) {
    this.raft = raft;
    this.module = module;
    this.go = go;
  }

  /// Builds the program for one node.
  ///
  /// @param lab the student's folder
  /// @param run the folder that gets the module and the program
  public static Path build(Path lab, Path run, boolean detectsRaces)
      throws IOException, InterruptedException {
    Path raft = LabPackage.find(lab);
    Path module = Files.createDirectory(run.resolve("build")).toAbsolutePath();
    GoCompiler go = new GoCompiler(module);
    new LabModule(raft, module, go).write();
    Path program = module.resolve("node.exe"); // Windows needs the ending.
    go.build(program, detectsRaces);
    return program;
  }

  private void write() throws IOException {
    writeGoMod();
    for (String file : ADAPTER) {
      Path target = module.resolve(file + ".go");
      Files.createDirectories(target.getParent());
      Files.writeString(target, Resources.text(LabModule.class, target.getFileName() + ".txt"));
    }
    names.put(raft, "raft");
    for (Path folder = raft; folder != null; folder = uncopied.poll()) {
      copy(folder);
    }
  }

  /// Keeps the student's language version, and the libraries that Go has in its cache.
  private void writeGoMod() throws IOException {
    Path own = goMod();
    String text = own == null ? "" : Files.readString(own, ISO_8859_1);
    Matcher named = GO_VERSION.matcher(text);
    int version =
        named.find()
            ? Integer.parseInt(named.group(1))
            : Math.min(go.minorVersion(), GOPATH_GO_VERSION);
    version = Math.max(version, ADAPTER_GO_VERSION);
    go.require(version);
    String libraries = text.replaceAll("(?m)^(module|go|toolchain)\\s.*", "");
    Files.writeString(
        module.resolve("go.mod"), "module lab\n\ngo 1." + version + "\n" + libraries, ISO_8859_1);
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

  /// Latin-1 keeps all bytes. The first line makes errors and panics name the student's own file.
  private void copy(Path folder) throws IOException {
    Path target = Files.createDirectories(module.resolve(names.get(folder)));
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        String name = file.getFileName().toString();
        if (!name.endsWith(".go") || name.endsWith("_test.go")) {
          continue;
        }
        String code = Files.readString(file, ISO_8859_1).replace(BYTE_ORDER_MARK, "");
        if (!(HARNESS_FILES.contains(name) && HARNESS_CODE.matcher(code).find())) {
          String origin = new String(("//line " + file + ":1:1\n").getBytes(UTF_8), ISO_8859_1);
          Files.writeString(
              target.resolve(name), origin + withModuleImports(code, folder), ISO_8859_1);
        }
      }
    }
  }

  private String withModuleImports(String code, Path folder) {
    return IMPORTS
        .matcher(code)
        .replaceAll(
            declaration ->
                Matcher.quoteReplacement(
                    IMPORT_PATH
                        .matcher(declaration.group())
                        .replaceAll(
                            line ->
                                Matcher.quoteReplacement(
                                    line.group(1) + '"' + inModule(line.group(2), folder) + '"'))));
  }

  /// The new import path. That of a library stays as it is.
  private String inModule(String importPath, Path importer) {
    String last = importPath.substring(importPath.lastIndexOf('/') + 1);
    if (REPLACED.contains(last)) {
      return "lab/" + last;
    }
    Path folder = go.isStandard(importPath) ? null : locate(importPath, importer);
    if (folder == null) {
      return importPath;
    }
    if (!names.containsKey(folder)) {
      names.put(folder, "package" + names.size() + "/" + last);
      uncopied.add(folder);
    }
    return "lab/" + names.get(folder);
  }

  /// Students rename their module, so this tries each end of the path beside the Raft package and
  /// below the `go.mod`.
  private @Nullable Path locate(String importPath, Path importer) {
    if (importPath.startsWith(".")) {
      Path folder = importer.resolve(importPath).normalize();
      return Files.isDirectory(folder) ? folder : null;
    }
    Path goMod = goMod();
    List<Path> roots =
        goMod == null
            ? List.of(raft.resolve(".."))
            : List.of(goMod.resolveSibling("."), raft.resolve(".."));
    List<String> parts = List.of(importPath.split("/", -1));
    for (int first = 0; first < parts.size(); first++) {
      for (Path root : roots) {
        Path folder =
            root.resolve(String.join("/", parts.subList(first, parts.size()))).normalize();
        if (Files.isDirectory(folder)) {
          return folder;
        }
      }
    }
    return null;
  }
}
