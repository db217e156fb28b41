package io.raftctl.lab.script;

import static java.util.Map.entry;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Finds the word that was probably meant, for "did you mean".
public final class Nearest {
  /// Words of other tools, each with the word that raftctl has for it.
  private static final Map<String, String> SYNONYMS =
      Map.ofEntries(
          entry("set", "put"),
          entry("delete", "del"),
          entry("remove", "del"),
          entry("rm", "del"),
          entry("list", "keys"),
          entry("ls", "keys"),
          entry("?", "help"),
          entry("demo", "local-cluster"),
          entry("server", "node"),
          entry("serve", "node"),
          entry("agent", "node"),
          entry("shell", "prompt"),
          entry("repl", "prompt"),
          entry("queue", "get"),
          entry("worker", "get"),
          entry("backup", "snapshot"),
          entry("restore", "snapshot"),
          entry("health", "explain"));

  /// A word of up to this length with another first letter is another word: `lock` is no typo of
  /// `block` or `clock`.
  private static final int SHORT_WORD_MAX = 4;

  private Nearest() {}

  /// A hint that names the closest of the words, or `otherwise` if none is close.
  public static String hint(String written, Collection<String> words, String otherwise) {
    return to(written, words).map(word -> "did you mean '" + word + "'?").orElse(otherwise);
  }

  /// The word of raftctl for one of other tools.
  public static Optional<String> synonym(String written) {
    return Optional.ofNullable(SYNONYMS.get(written));
  }

  /// The closest of the words, if `written` has at most a third of its letters wrong. The result is
  /// empty if `written` has only one or two letters, because it is then close to everything.
  static Optional<String> to(String written, Collection<String> words) {
    String lower = written.toLowerCase(Locale.ROOT);
    Optional<String> same = synonym(lower).or(() -> Optional.of(lower)).filter(words::contains);
    if (same.isPresent()) {
      return same;
    }
    if (written.length() < 3) {
      return Optional.empty();
    }
    int limit = Math.max(1, written.length() / 3);
    return words.stream()
        .filter(word -> written.length() > SHORT_WORD_MAX || word.charAt(0) == written.charAt(0))
        .filter(word -> distance(written, word) <= limit)
        .min(Comparator.comparingInt(word -> distance(written, word)));
  }

  /// The smallest number of letters to insert, delete, replace or swap with their neighbour.
  static int distance(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        cost[i][j] = i == 0 || j == 0 ? i + j : cheapest(a, b, i, j, cost);
      }
    }
    return cost[a.length()][b.length()];
  }

  private static int cheapest(String a, String b, int i, int j, int[][] cost) {
    boolean same = a.charAt(i - 1) == b.charAt(j - 1);
    int best = cost[i - 1][j - 1] + (same ? 0 : 1);
    best = Math.min(best, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
    boolean swapped =
        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
    return swapped ? Math.min(best, 1 + cost[i - 2][j - 2]) : best;
  }
}
