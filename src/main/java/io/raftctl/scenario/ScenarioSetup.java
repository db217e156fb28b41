package io.raftctl.scenario;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClusterException;
import io.raftctl.simulation.config.WorldConfig;
import io.raftctl.simulation.config.WorldText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The settings of the simulated cluster, which a script makes in its first lines.
final class ScenarioSetup {
  private static final String SEED = "seed";

  private Map<String, String> values = Map.of();
  private long seed = 1;

  /// Whether a line with this first word is a setting.
  static boolean knows(String word) {
    return word.equals(SEED) || WorldText.WORDS.contains(word);
  }

  /// The seed of all random decisions.
  long seed() {
    return seed;
  }

  /// The settings so far.
  WorldConfig world() {
    return WorldText.world(values);
  }

  void set(List<String> words) throws ClusterException {
    String word = words.getFirst();
    if (words.size() != 2) {
      throw ClusterException.usage(
          "usage: " + word + " VALUE", "for example: nodes 5, features paper");
    }
    String value = words.get(1);
    if (word.equals(SEED)) {
      seed = seed(value);
      return;
    }
    Map<String, String> changed = new HashMap<>(values);
    changed.put(word, value);
    try {
      var _ = WorldText.world(changed);
      values = changed;
    } catch (IllegalArgumentException e) {
      throw new ClusterException(Problem.of(ErrorCode.USAGE, String.valueOf(e.getMessage())));
    }
  }

  private static long seed(String text) throws ClusterException {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw ClusterException.usage("'" + text + "' is not a whole number", "for example: seed 7");
    }
  }
}
