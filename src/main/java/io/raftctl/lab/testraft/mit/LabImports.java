package io.raftctl.lab.testraft.mit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites the imports of the student's code to the module `lab`, and collects the packages that
/// they name. The lab's generations import through GOPATH, by relative paths or by a module's name.
final class LabImports {
  /// The adapter has its own versions of these packages.
  private static final List<String> REPLACED = List.of("labrpc", "tester1");

  private static final Pattern IMPORTS = Pattern.compile("(?m)^import\\s*(\\((//.*|[^)])*+\\)|.*)");
  private static final Pattern IMPORT_PATH =
      Pattern.compile("(?m)^((?:import)?[ \\t(]*[\\w.]*[ \\t]*)\"([^\"]+)\"");

  private final GoCompiler go;

  /// The folders below which an import path may end.
  private final List<Path> roots;

  /// The name in the module of each of the student's folders.
  private final Map<Path, String> names = new HashMap<>();

  private final Queue<Path> unread = new ArrayDeque<>();
  private boolean hasLibrary;

  LabImports(Path raft, @Nullable Path goMod, GoCompiler go) {
    this.go = go;
    Path beside = raft.resolve("..");
    this.roots = goMod == null ? List.of(beside) : List.of(goMod.resolveSibling("."), beside);
    names.put(raft, "raft");
    unread.add(raft);
  }

  /// The next package that the module needs, beginning with Raft; null after the last one.
  @Nullable Path nextPackage() {
    return unread.poll();
  }

  /// Whether the code so far imports a library other than Go's own.
  boolean hasLibrary() {
    return hasLibrary;
  }

  /// The folder of a package within the module.
  String nameOf(Path folder) {
    return Objects.requireNonNull(names.get(folder));
  }

  /// @param importer the folder of the code
  String rewrite(String code, Path importer) {
    return IMPORTS
        .matcher(code)
        .replaceAll(found -> Matcher.quoteReplacement(rewriteDeclaration(found.group(), importer)));
  }

  private String rewriteDeclaration(String declaration, Path importer) {
    return IMPORT_PATH
        .matcher(declaration)
        .replaceAll(line ->
            Matcher.quoteReplacement(
                line.group(1) + '"' + inModule(line.group(2), importer) + '"'));
  }

  /// The new import path. That of a library stays as it is.
  private String inModule(String importPath, Path importer) {
    String last = importPath.substring(importPath.lastIndexOf('/') + 1);
    if (REPLACED.contains(last)) {
      return "lab/" + last;
    }
    if (go.isStandard(importPath)) {
      return importPath;
    }
    Path folder = locate(importPath, importer);
    if (folder == null) {
      hasLibrary = true;
      return importPath;
    }
    if (!names.containsKey(folder)) {
      names.put(folder, "package" + names.size() + "/" + last);
      unread.add(folder);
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
