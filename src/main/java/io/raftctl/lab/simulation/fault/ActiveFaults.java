package io.raftctl.lab.simulation.fault;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The faults of one world: those that the user has chosen, or else those that the seed has drawn.
///
/// If the user has chosen faults, each world has all of them and no others.
///
/// Some faults, such as leader transfers and lost messages, have no [NamedFault]. These faults
/// without a name occur as the seed has drawn them, unless the user has chosen something other than
/// `all`.
public final class ActiveFaults {
  private final @Nullable Set<NamedFault> named;
  private final boolean all;

  public ActiveFaults(RunOptions options) {
    named = options.faults();
    all = named != null && named.size() == NamedFault.values().length;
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
