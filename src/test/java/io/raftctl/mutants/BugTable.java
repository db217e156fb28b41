package io.raftctl.mutants;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The table of `src/mutants/README.md`: the known bugs and their mutants.
final class BugTable {
  private static final String HEAD =
      """
      | # | bug | seen in | effect | mutants |
      |---|---|---|---|---|
      """;
  private static final Pattern TABLE = Pattern.compile("(?m)^\\| # \\|.*\n(?:\\|.*\n)*");

  private BugTable() {}

  /// The page with a new table in the place of its old one.
  ///
  /// @throws IllegalArgumentException if the page has no table of bugs
  static String update(String page, List<KnownBug> bugs, List<Mutant> mutants) {
    Matcher old = TABLE.matcher(page);
    if (!old.find()) {
      throw new IllegalArgumentException("the page has no table that begins with '| # |'");
    }
    String rows = bugs.stream().map(bug -> row(bug, mutants)).collect(Collectors.joining());
    return page.substring(0, old.start()) + HEAD + rows + page.substring(old.end());
  }

  private static String row(KnownBug bug, List<Mutant> mutants) {
    String last =
        bug.impossible() != null
            ? "cannot exist: " + bug.impossible()
            : bug.mutants(mutants).stream()
                .map(mutant -> "`" + mutant.name() + "`")
                .collect(Collectors.joining(", "));
    return "| %d | %s | %s | %s | %s |\n"
        .formatted(bug.number(), bug.sentence(), bug.seenIn(), bug.effect(), last);
  }
}
