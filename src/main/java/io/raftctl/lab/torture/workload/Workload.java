package io.raftctl.lab.torture.workload;

import io.raftctl.lab.Named;
import io.raftctl.lab.linearizability.model.Models;

/// The workloads of the clients whose history is checked.
public enum Workload implements Named {
  /// Registers with reads, writes and compare-and-set.
  REGISTER("rw", 3, Models.REGISTER),

  /// Lists to which clients append items by compare-and-set.
  APPEND("list", 4, Models.APPEND),

  /// Locks that clients take, hold and release.
  LOCK("lock", 2, Models.LOCK),

  /// Registers that are guarded by locks with leases and fencing tokens.
  LEASE_LOCK("fenced", 2, Models.REGISTER),

  /// Accounts under one key, between which clients move money.
  BANK("bank", 1, Models.REGISTER),

  /// Registers that clients watch while the history is compacted. The last one is quiet: it is
  /// written only before and after the fault.
  WATCH("watched", 3, Models.REGISTER);

  private final String prefix;
  private final int keys;
  private final Models model;

  Workload(String prefix, int keys, Models model) {
    this.prefix = prefix;
    this.keys = keys;
    this.model = model;
  }

  String prefix() {
    return prefix;
  }

  /// The number of objects in a round.
  int keys() {
    return keys;
  }

  /// The checker's model of these objects.
  public Models model() {
    return model;
  }

  /// @throws IllegalArgumentException if the name is unknown
  public static Workload of(String word) {
    String refusal = "unknown --workload '" + word + "'; choose from " + Named.choices(values());
    return Named.find(values(), word).orElseThrow(() -> new IllegalArgumentException(refusal));
  }
}
