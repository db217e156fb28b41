package io.raftctl.lab.simulation.fault;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The faults of one world: those that the user has chosen, or else those that the seed has drawn.
///
/// If the user has chosen faults, each world has all of them and no others. The exceptions are a
/// lost disk, changes of the members, and damaged entries, which exclude each other: if several of
/// them were chosen, each world has one. (Bit rot without damaged entries still damages votes and
/// snapshots.)
///
/// Some faults, such as leader transfers and lost messages, have no [NamedFault]. These faults
/// without a name occur as the seed has drawn them, unless the user has chosen something other than
/// `all`.
public final class ActiveFaults {
  private final @Nullable Set<NamedFault> named;
  private final boolean all;

  /// @param random draws between faults that exclude each other
  public ActiveFaults(RunOptions options, RandomGenerator random) {
    Set<NamedFault> faults = options.faults();
    if (faults == null) {
      named = null;
      all = false;
      return;
    }
    EnumSet<NamedFault> mine = EnumSet.noneOf(NamedFault.class);
    mine.addAll(faults);
    // A node may lose its disk only if the others stay members. Damaged entries can be repaired
    // only if the members stay and keep their disks.
    List<NamedFault> exclusive =
        new ArrayList<>(List.of(NamedFault.BIT_ROT, NamedFault.MEMBERSHIP, NamedFault.LOST_DISK));
    exclusive.retainAll(mine);
    if (exclusive.size() > 1) {
      NamedFault chosen = exclusive.get(random.nextInt(exclusive.size()));
      mine.remove(NamedFault.MEMBERSHIP);
      mine.remove(NamedFault.LOST_DISK);
      mine.add(chosen);
    }
    named = mine;
    all = faults.size() == NamedFault.values().length;
  }

  /// Whether the user has chosen faults.
  public boolean isNamed() {
    return named != null;
  }

  /// Whether the user has chosen this fault, and it is in this world.
  public boolean isNamed(NamedFault fault) {
    return named != null && named.contains(fault);
  }

  /// Whether this world has the fault.
  public boolean has(NamedFault fault, boolean drawn) {
    return named == null ? drawn : named.contains(fault);
  }

  /// Whether this world has an optional variant of the fault.
  public boolean mayHave(NamedFault fault, boolean drawn) {
    return drawn && has(fault, true);
  }

  /// Whether this world has a fault without a name.
  public boolean hasNameless(boolean drawn) {
    return drawn && (named == null || all);
  }

  /// The rate of a fault without a name.
  public double rate(double drawn) {
    return hasNameless(true) ? drawn : 0;
  }
}
