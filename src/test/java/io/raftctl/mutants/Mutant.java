package io.raftctl.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A [KnownBug] or a variant of it, as edits of raftctl's source: a file of `src/mutants`.
///
/// The name of the file begins with the number of the bug, such as `07-no-vote-for-itself.txt` or
/// `03a-vote-sent-before-sync.txt`:
///
/// ```
/// A candidate does not record the vote that it gives itself.
///
/// in io/raftctl/raft/Election.java
/// ---- instead of
///     state.vote = state.id();
/// ---- comes
///     state.vote = null;
/// ----
/// ```
///
/// The first line describes what the mutant does. One or more edits follow. The replaced text must
/// occur in its file exactly once; otherwise the build fails.
///
/// @param name of its file, without `.txt`
/// @param bug the number of the bug
/// @param sentence a description of the mutant
record Mutant(String name, int bug, String sentence, List<Edit> edits) {
  /// @param file below `src/main/java`
  /// @param was whole lines that occur in it once
  /// @param becomes their replacement, perhaps nothing
  record Edit(String file, String was, String becomes) {}

  static final Path FOLDER = Path.of("src/mutants");
  private static final Path SOURCES = Path.of("src/main/java");
  private static final Pattern NAME = Pattern.compile("(\\d{2,3})[a-z]?-[a-z0-9-]+");
  private static final String IN = "in ";
  private static final String INSTEAD_OF = "---- instead of";
  private static final String COMES = "---- comes";
  private static final String END = "----";

  /// All mutants, in the order of their names.
  static List<Mutant> all(Path root) throws IOException {
    List<Mutant> mutants = new ArrayList<>();
    try (Stream<Path> files = Files.list(root.resolve(FOLDER))) {
      for (Path file : files.filter(Mutant::isMutant).sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        mutants.add(parse(name.substring(0, name.length() - 4), Files.readString(file)));
      }
    }
    return mutants;
  }

  private static boolean isMutant(Path file) {
    return file.toString().endsWith(".txt") && !file.endsWith(KnownBug.FILE.getFileName());
  }

  /// @throws IllegalArgumentException if the name or the text is not that of a mutant
  static Mutant parse(String name, String text) {
    Matcher number = NAME.matcher(name);
    if (!number.matches()) {
      throw new IllegalArgumentException(
          name + " is not a name like 07-no-vote-for-itself, with the number of a bug");
    }
    List<String> lines = text.lines().toList();
    if (lines.isEmpty() || lines.getFirst().isBlank()) {
      throw new IllegalArgumentException(name + " does not begin with a description");
    }
    List<Edit> edits = new ArrayList<>();
    String file = null;
    for (int at = 1; at < lines.size(); at++) {
      String line = lines.get(at);
      if (line.startsWith(IN)) {
        file = line.substring(IN.length());
      } else if (line.equals(INSTEAD_OF) && file != null) {
        int comes = find(name, COMES, lines, at);
        int end = find(name, END, lines, comes);
        edits.add(new Edit(file, block(lines, at, comes), block(lines, comes, end)));
        at = end;
      } else if (!line.isBlank()) {
        throw new IllegalArgumentException(name + ":" + (at + 1) + " is not understood: " + line);
      }
    }
    if (edits.isEmpty()) {
      throw new IllegalArgumentException(name + " changes nothing");
    }
    int bug = Integer.parseInt(number.group(1));
    return new Mutant(name, bug, lines.getFirst(), List.copyOf(edits));
  }

  private static int find(String name, String line, List<String> lines, int from) {
    for (int at = from + 1; at < lines.size(); at++) {
      if (lines.get(at).equals(line)) {
        return at;
      }
    }
    throw new IllegalArgumentException(name + ":" + (from + 1) + " has no '" + line + "' after it");
  }

  private static String block(List<String> lines, int before, int behind) {
    StringBuilder text = new StringBuilder();
    lines.subList(before + 1, behind).forEach(line -> text.append(line).append('\n'));
    return text.toString();
  }

  /// The changed sources, by their names below `src/main/java`.
  ///
  /// @throws IllegalArgumentException if a text does not occur in its file exactly once
  SortedMap<String, String> apply(Path root) throws IOException {
    SortedMap<String, String> sources = new TreeMap<>();
    for (Edit edit : edits) {
      String source = sources.get(edit.file());
      if (source == null) {
        source = Files.readString(root.resolve(SOURCES).resolve(edit.file()));
      }
      sources.put(edit.file(), apply(edit, source));
    }
    return sources;
  }

  private String apply(Edit edit, String source) {
    String was = "\n" + edit.was();
    int at = source.indexOf(was);
    if (edit.was().isBlank() || at < 0) {
      throw new IllegalArgumentException(
          "src/mutants/%s.txt does not apply any more: bring it in line with %s, which lacks\n%s"
              .formatted(name, edit.file(), edit.was()));
    }
    if (source.indexOf(was, at + 1) >= 0) {
      throw new IllegalArgumentException(
          "src/mutants/%s.txt is ambiguous: %s contains several times\n%s"
              .formatted(name, edit.file(), edit.was()));
    }
    return source.substring(0, at + 1) + edit.becomes() + source.substring(at + was.length());
  }

  /// Whether the mutant changes this package or a package below it.
  boolean isIn(String packageFolder) {
    return edits.stream().anyMatch(edit -> edit.file().startsWith(packageFolder + "/"));
  }
}
