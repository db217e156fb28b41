package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds the faults that Jepsen's nemesis injected. A fault lasts until the nemesis heals it.
///
/// Jepsen records each action twice: at its begin and at its end. A fault that no action heals,
/// such as a flipped bit, lasts from the first record to the second.
final class NemesisFaults {
  /// The faults that an action heals, if the names do not show it.
  private static final Map<String, List<String>> HEALED =
      Map.of(
          "start", List.of("kill"),
          "restart", List.of("kill"),
          "resume", List.of("pause"),
          "heal", List.of("partition"),
          "reset", List.of("bump", "strobe"));

  /// Actions that heal and never inject a fault. `:start` may do either.
  private static final Set<String> REPAIRS = Set.of("resume", "reset");

  private record TimedAction(String what, long at) {}

  private final List<TimedAction> actions = new ArrayList<>();
  private final Set<String> names = new TreeSet<>();
  private final Map<String, Long> open = new LinkedHashMap<>();
  private final List<FaultPeriod> faults = new ArrayList<>();

  void add(String what, long at) {
    actions.add(new TimedAction(what, at));
    names.add(what);
  }

  /// Returns the faults by their begin. Call it once, after all actions have been added.
  List<FaultPeriod> faults() {
    String begun = "";
    for (TimedAction action : actions) {
      if (!action.what.equals(begun)) {
        begun = action.what;
        apply(action);
      } else {
        begun = "";
        if (!isLasting(action.what)) {
          close(action.what, action.at);
        }
      }
    }
    List.copyOf(open.keySet()).forEach(fault -> close(fault, Operation.OPEN));
    faults.sort(Comparator.comparingLong(FaultPeriod::begin));
    return faults;
  }

  private void apply(TimedAction action) {
    List<String> healed = healedBy(action.what);
    boolean heals = open.keySet().stream().anyMatch(healed::contains);
    if (heals || healsAll(action.what)) {
      List.copyOf(open.keySet()).stream()
          .filter(fault -> !heals || healed.contains(fault))
          .forEach(fault -> close(fault, action.at));
    } else if ((healed.isEmpty() && !REPAIRS.contains(verb(action.what)))
        || isHealedByStop(action.what)) {
      open.putIfAbsent(action.what, action.at);
    }
  }

  private void close(String fault, long at) {
    Long begin = open.remove(fault);
    if (begin != null) {
      faults.add(new FaultPeriod(fault, begin, at));
    }
  }

  /// The faults of this history that an action heals: those of the table, with the action's suffix.
  /// So `start-db` heals `kill-db`. `stop-partition` heals `start-partition` and `partition`.
  private List<String> healedBy(String what) {
    List<String> healed = new ArrayList<>();
    String verb = verb(what);
    for (String fault : HEALED.getOrDefault(verb, List.of())) {
      healed.add(fault + what.substring(verb.length()));
    }
    if (what.contains("stop")) {
      healed.add(what.replace("stop", "start"));
      healed.add(what.replaceFirst("-?stop-?", ""));
    }
    healed.retainAll(names);
    return healed;
  }

  /// The first word of an action.
  private static String verb(String what) {
    return what.split("-", 2)[0];
  }

  /// Whether the action is a `:start` for which this history has a `:stop`. Such a `:start` injects
  /// a fault, unless it heals an open `:kill`.
  private boolean isHealedByStop(String what) {
    return what.contains("start") && names.contains(what.replace("start", "stop"));
  }

  /// Whether an action heals every fault. This holds for a `:stop` or `:heal` if this history has
  /// no fault that belongs to it.
  private boolean healsAll(String what) {
    return healedBy(what).isEmpty() && (what.contains("stop") || what.startsWith("heal"));
  }

  private boolean isLasting(String fault) {
    return fault.startsWith("start")
        || HEALED.values().stream().anyMatch(it -> it.contains(fault.replace("-clock", "")))
        || names.stream().anyMatch(it -> healsAll(it) || healedBy(it).contains(fault));
  }
}
