package io.raftctl.lab.simulation.script;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.config.WorldText;
import io.raftctl.lab.simulation.fault.LinkCut;
import io.raftctl.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Removes requests, faults, nodes and random events from a failed run, as long as it still breaks
/// the same invariant.
///
/// The result is minimal in the sense of delta debugging (Zeller and Hildebrandt, 2002): the run no
/// longer fails if any single action is removed, provided that there were enough trials. The random
/// numbers of a part of the world depend only on that part, so most of a run stays the same when
/// something is removed.
public final class Shrinker {
  /// Runs a script.
  public interface Trial {
    /// @return the script up to the failure if it breaks the same invariant; otherwise null
    @Nullable Script run(Script script);
  }

  /// The properties that other steps reduce: the numbers of nodes, and the allowed faults. A log
  /// without bookkeeping is the simpler one already.
  private static final List<String> REDUCED_ELSEWHERE =
      List.of("nodes", "spares", "troubles", "bookkeeping");

  /// Longer runs are also tried at a faster pace.
  private static final long LONG_MICROS = 10_000_000;

  /// After a removal the failure may come a little later.
  private static final long SLACK_MICROS = 500_000;

  private final Trial trial;
  private final Consumer<Script> progress;
  private final BooleanSupplier stopped;
  private final int runsMax;
  private int runs;

  /// @param progress gets each smaller script
  /// @param stopped whether to begin no more trials
  /// @param runsMax the most trials
  public Shrinker(Trial trial, Consumer<Script> progress, BooleanSupplier stopped, int runsMax) {
    this.trial = trial;
    this.progress = progress;
    this.stopped = stopped;
    this.runsMax = runsMax;
  }

  /// The number of trials so far.
  public int runs() {
    return runs;
  }

  private boolean isOver() {
    return runs >= runsMax || stopped.getAsBoolean();
  }

  /// The smallest failing script that was found within the limit of trials.
  ///
  /// @param failing the failed script
  public Script shrink(Script failing) {
    Script best = failing;
    Script before;
    do {
      before = best;
      best = inLessTime(best);
      best = withoutAny(best, action -> action instanceof Action.Ask);
      best = withoutAny(best, action -> !(action instanceof Action.Ask));
      best = withFewerNodes(best);
      best = withFewerActions(best);
      best = inACalmerWorld(best);
      best = settlingSooner(best);
    } while (!best.equals(before) && !isOver());
    return best;
  }

  /// @return the candidate up to its failure, or `best` if it does not fail
  private Script better(Script best, Script candidate) {
    if (isOver() || candidate.equals(best)) {
      return best;
    }
    runs++;
    Script failed = trial.run(candidate.settles() ? candidate : later(candidate));
    if (failed == null) {
      return best;
    }
    progress.accept(failed);
    return failed;
  }

  private static Script later(Script script) {
    return script.lasting(script.endMicros() + SLACK_MICROS);
  }

  /// A failure after an hour may also occur within seconds, which makes all later trials faster.
  private Script inLessTime(Script script) {
    Script best = script;
    for (int times = 32; times > 1; times /= 2) {
      if (best.endMicros() > LONG_MICROS) {
        best = better(best, best.faster(times));
      }
    }
    return best;
  }

  private Script withoutAny(Script best, Predicate<Action> which) {
    return better(best, best.with(action -> which.test(action) ? null : action));
  }

  /// Removes half of all actions at a time, then a quarter, and so on down to single ones.
  private Script withFewerActions(Script script) {
    Script best = script;
    for (int size = count(best) / 2; size >= 1; size = size == 1 ? 0 : (size + 1) / 2) {
      int end = count(best);
      while (end > 0 && !isOver()) {
        int start = Math.max(0, end - size);
        best = better(best, without(best, start, end));
        end = Math.min(start, count(best));
      }
    }
    return best;
  }

  private static int count(Script script) {
    return (int) script.count(_ -> true);
  }

  /// @param start the first removed action, counted from 0
  private static Script without(Script script, int start, int end) {
    int[] at = {0};
    return script.with(action -> {
      int here = at[0]++;
      return here < start || here >= end ? action : null;
    });
  }

  private Script withFewerNodes(Script script) {
    Script best = better(script, ofSize(script, script.world().nodes(), 0));
    for (int nodes = 1; nodes < best.world().nodes(); nodes++) {
      Script smaller = better(best, ofSize(best, nodes, best.world().spares()));
      if (smaller.world().nodes() == nodes) {
        return smaller;
      }
    }
    return best;
  }

  /// The same script with fewer nodes.
  private static Script ofSize(Script script, int nodes, int spares) {
    WorldConfig world = script.world();
    return script
        .with(action -> among(action, nodes + spares))
        .with(
            new WorldConfig(
                nodes, spares, world.links(), world.disks(), world.core(), world.faults()));
  }

  /// The action without the removed nodes; null if it needs one of them.
  ///
  /// @param last the highest id that remains
  private static @Nullable Action among(Action action, int last) {
    if (!within(action.nodes(), last).equals(action.nodes())) {
      return null;
    }
    if (action instanceof Action.Cut(LinkCut linkCut)) {
      List<NodeId> from = within(linkCut.from(), last);
      List<NodeId> to = within(linkCut.to(), last);
      return from.isEmpty() || to.isEmpty()
          ? null
          : new Action.Cut(new LinkCut(from, to, linkCut.bothWays()));
    }
    if (action instanceof Action.Change(NodeId asked, List<NodeId> voters, List<NodeId> learners)) {
      return new Action.Change(asked, within(voters, last), within(learners, last));
    }
    return action;
  }

  private static List<NodeId> within(List<NodeId> nodes, int last) {
    return nodes.stream().filter(node -> Integer.parseInt(node.value()) <= last).toList();
  }

  private Script inACalmerWorld(Script script) {
    Script best = better(script, script.withNeededFaults());
    for (String word : WorldText.WORDS) {
      Map<String, String> properties = new TreeMap<>(WorldText.of(best.world()));
      if (!REDUCED_ELSEWHERE.contains(word) && properties.remove(word) != null) {
        best = better(best, calmer(best, properties));
      }
    }
    return best;
  }

  /// The script in a world with these properties. If they are invalid, because one of them needs a
  /// property that was removed, the script is returned unchanged.
  private static Script calmer(Script script, Map<String, String> properties) {
    try {
      return script.with(WorldText.world(properties));
    } catch (ClusterException e) {
      return script;
    }
  }

  /// Ends the script at its last action, so that the final phase begins sooner.
  private Script settlingSooner(Script script) {
    if (!script.settles() || script.moments().isEmpty()) {
      return script;
    }
    long last = script.moments().getLast().micros();
    return better(script, script.lasting(last));
  }
}
