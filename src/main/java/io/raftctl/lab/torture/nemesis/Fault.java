package io.raftctl.lab.torture.nemesis;

import io.raftctl.lab.Named;
import java.util.Arrays;
import java.util.List;

/// The faults that a round can inject.
///
/// A new fault needs a constant here, a line in the help of `torture`, and a case in
/// [ProcessNemesis] if it needs the processes, otherwise in [RequestNemesis].
public enum Fault implements Named {
  /// Kills processes and starts them again.
  KILL(Access.PROCESSES, "process killed", "processes killed"),
  /// Suspends processes for a while. Their connections stay open.
  PAUSE(Access.PROCESSES, "process paused", "processes paused"),
  /// Blocks links for a while.
  PARTITION(Access.CLIENT_PORTS, "message dropped", "messages dropped"),
  /// Makes disks slow, full or faulty, or flips bits in files.
  DISK(
      Access.OPERATOR_PORTS,
      "sync slowed or failed, write refused or bit flipped",
      "syncs slowed or failed, writes refused or bits flipped"),
  /// Makes clocks jump, or run at a wrong speed.
  CLOCK(Access.OPERATOR_PORTS, "wrong clock reading", "wrong clock readings"),
  /// Restarts every node, one after the other.
  RESTART(Access.PROCESSES, "process restarted", "processes restarted"),
  /// Replaces a node, dead or alive, by a new one.
  MEMBERSHIP(Access.PROCESSES, "member replaced", "members replaced"),
  // One kind of disk fault each.
  SLOW_DISK(Access.OPERATOR_PORTS, "sync slowed", "syncs slowed"),
  FULL_DISK(Access.OPERATOR_PORTS, "write refused", "writes refused"),
  BIT_ROT(Access.PROCESSES, "bit flipped", "bits flipped");

  /// The least access to the nodes with which a fault can be injected.
  public enum Access {
    CLIENT_PORTS,
    OPERATOR_PORTS,
    PROCESSES
  }

  private final Access access;
  private final String effect;
  private final String effects;

  Fault(Access access, String effect, String effects) {
    this.access = access;
    this.effect = effect;
    this.effects = effects;
  }

  /// Whether a run without `--nemesis` has this fault. [#DISK] includes the others.
  public boolean isDefault() {
    return this != SLOW_DISK && this != FULL_DISK && this != BIT_ROT;
  }

  public boolean needs(Access wanted) {
    return access == wanted;
  }

  /// Describes a number of the fault's effects, such as "2 processes killed".
  public String effects(long number) {
    return number + " " + (number == 1 ? effect : effects);
  }

  /// Reads names that are separated by commas.
  ///
  /// @throws IllegalArgumentException if a name is unknown
  public static List<Fault> parse(String words) {
    return Arrays.stream(words.split(",", -1)).map(Fault::of).distinct().toList();
  }

  private static Fault of(String word) {
    String refusal = "unknown --nemesis '" + word + "'; choose from " + Named.choices(values());
    return Named.find(values(), word).orElseThrow(() -> new IllegalArgumentException(refusal));
  }
}
