package io.raftctl.lab.simulation.script;

import io.raftctl.api.Times;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.config.WorldText;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A recorded run: a world, and the actions on it with their times.
///
/// @param seed determines the random decisions of the world
/// @param moments by time, ascending
/// @param endMicros the duration, without the final phase
/// @param settles whether a final phase follows, in which all faults end and the nodes must agree
public record Script(
    long seed, WorldConfig world, List<Moment> moments, long endMicros, boolean settles) {
  /// Actions at the same moment.
  public record Moment(long micros, List<Action> actions) {
    public Moment {
      actions = List.copyOf(actions);
    }
  }

  public Script {
    moments = List.copyOf(moments);
  }

  /// The number of matching actions.
  public long count(Predicate<Action> which) {
    return moments.stream().flatMap(moment -> moment.actions.stream()).filter(which).count();
  }

  /// The same script in a world that allows only the faults that the script contains.
  Script withNeededFaults() {
    EnumSet<FaultConfig> needed = EnumSet.noneOf(FaultConfig.class);
    moments.stream()
        .flatMap(moment -> moment.actions.stream())
        .map(Action::neededFault)
        .filter(Objects::nonNull)
        .forEach(needed::add);
    return with(
        new WorldConfig(
            world.nodes(), world.spares(), world.links(), world.disks(), world.core(), needed));
  }

  /// The same script with another duration.
  Script lasting(long micros) {
    return new Script(seed, world, moments, micros, settles);
  }

  /// The same script, this many times faster.
  Script faster(int times) {
    List<Moment> sooner =
        moments.stream().map(moment -> new Moment(moment.micros / times, moment.actions)).toList();
    return new Script(seed, world, sooner, endMicros / times, settles);
  }

  Script with(WorldConfig other) {
    return new Script(seed, other, moments, endMicros, settles);
  }

  /// The same script with changed actions.
  ///
  /// @param change converts each action, in order; null removes it
  Script with(Function<Action, @Nullable Action> change) {
    List<Moment> changed = new ArrayList<>();
    for (Moment moment : moments) {
      List<Action> actions = moment.actions.stream().map(change).filter(Objects::nonNull).toList();
      if (!actions.isEmpty()) {
        changed.add(new Moment(moment.micros, actions));
      }
    }
    return new Script(seed, world, changed, endMicros, settles);
  }

  /// The script as a scenario.
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("seed " + seed);
    SortedMap<String, String> properties = WorldText.of(world);
    for (String word : WorldText.WORDS) {
      if (properties.containsKey(word)) {
        lines.add(word + " " + properties.get(word));
      }
    }
    long now = 0;
    boolean first = true;
    for (Moment moment : moments) {
      if (!first || moment.micros > 0) {
        lines.add("sleep " + Times.millisText(moment.micros - now));
      }
      first = false;
      now = moment.micros;
      moment.actions.forEach(action -> lines.add(action.line()));
    }
    lines.add("sleep " + Times.millisText(endMicros - now));
    if (settles) {
      lines.add("settle");
    }
    return lines;
  }

  /// Records actions.
  public static final class Recorder {
    private final List<Moment> moments = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private long event = -1;
    private long micros;

    /// Sets the moment of the next action.
    ///
    /// @param event the current event; actions during the same event are at the same moment
    public void moveTo(long event, long nowMicros) {
      if (this.event != event) {
        close();
        this.event = event;
        micros = nowMicros;
      }
    }

    public void add(Action action) {
      actions.add(action);
    }

    private void close() {
      if (!actions.isEmpty()) {
        moments.add(new Moment(micros, actions));
        actions.clear();
      }
    }

    /// The actions so far.
    public Script script(long seed, WorldConfig world, long endMicros, boolean settles) {
      close();
      return new Script(seed, world, moments, endMicros, settles);
    }
  }
}
