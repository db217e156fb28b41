package io.raftctl.raft.members;

import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.TermOpenings.Opening;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The configuration that applies at each index of the log. It comes from the last configuration
/// entry at or before this index.
///
/// It changes together with the log, so a configuration that is removed from the log no longer
/// applies.
public final class Configurations {
  /// A configuration, and the first index at which it applies.
  private record From(long index, Configuration configuration) {}

  /// In ascending order of their indexes, and never empty. Searches begin at the end, because most
  /// questions are about the last ones.
  private final List<From> all = new ArrayList<>();

  /// @param base the configuration before the first configuration entry
  public Configurations(Configuration base) {
    all.add(new From(0, base));
  }

  /// The configuration that applies now, committed or not.
  public Configuration latest() {
    return all.getLast().configuration;
  }

  /// The index of the latest configuration entry. If the log has none, the index of the base: 0, or
  /// the last index that a snapshot has replaced.
  public long latestIndex() {
    return all.getLast().index;
  }

  /// Whether the node is a voter in any configuration that applies from `index` on.
  public boolean votesSince(long index, NodeId node) {
    return since(index).stream().anyMatch(it -> it.votes(node));
  }

  /// The configuration that applied when `index` was the last entry, and all later ones.
  public List<Configuration> since(long index) {
    List<Configuration> since = new ArrayList<>();
    since.add(at(index));
    all.stream().filter(it -> it.index > index).forEach(it -> since.add(it.configuration));
    return since;
  }

  /// The configuration that applied when `index` was the last entry. `index` must not be before the
  /// base.
  public Configuration at(long index) {
    int place = countTo(index);
    if (place == 0) {
      throw new IllegalArgumentException("no configuration is known at " + index);
    }
    return all.get(place - 1).configuration;
  }

  /// The openings that any of the configurations names, by their terms.
  public SortedMap<Long, Opening> openings() {
    SortedMap<Long, Opening> byTerm = new TreeMap<>();
    for (From from : all) {
      from.configuration.openings().all().forEach(it -> byTerm.put(it.id().term(), it));
    }
    return byTerm;
  }

  /// Adds the configuration of an entry that was appended to the log.
  public void append(long index, Configuration configuration) {
    if (index <= latestIndex()) {
      throw new IllegalArgumentException(
          "a configuration at " + index + " cannot follow one at " + latestIndex());
    }
    all.add(new From(index, configuration));
  }

  /// Adds the configuration of a repaired entry. It may be known already.
  public void repaired(long index, Configuration configuration) {
    int place = countTo(index);
    if (place > 0 && all.get(place - 1).index == index) {
      all.set(place - 1, new From(index, configuration));
    } else {
      all.add(place, new From(index, configuration));
    }
  }

  /// Removes the configurations of entries from `index` on.
  public void truncateFrom(long index) {
    all.subList(Math.max(1, countTo(index - 1)), all.size()).clear();
  }

  /// Makes the configuration at `index` the new base, because the log now begins after it.
  public void compactTo(long index) {
    rebase(index, at(index));
  }

  /// Replaces the configurations up to `index` with that of a snapshot.
  public void rebase(long index, Configuration base) {
    all.subList(0, countTo(index)).clear();
    all.addFirst(new From(index, base));
  }

  /// Replaces all configurations with that of a snapshot.
  public void restart(long index, Configuration base) {
    all.clear();
    all.add(new From(index, base));
  }

  /// The number of configurations up to an index.
  private int countTo(long index) {
    int count = all.size();
    while (count > 0 && all.get(count - 1).index > index) {
      count--;
    }
    return count;
  }
}
