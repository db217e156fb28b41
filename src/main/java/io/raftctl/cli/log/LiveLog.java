package io.raftctl.cli.log;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.status.NodeReport;
import io.raftctl.cli.command.Options;
import io.raftctl.client.AdminClient;
import io.raftctl.client.AdminClient.Reached;
import io.raftctl.client.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// The entries that a running node had committed at the time of the first request. The node checks
/// each entry when it reads it.
final class LiveLog implements LogSource {
  private final String name;
  private final AdminClient cluster;
  private final Address endpoint;
  private final long firstIndex;
  private final long lastIndex;
  private final String damage;

  /// @param lastIndex the last committed entry
  /// @param damage a line about the entries that the node's disk has lost; empty if none are known
  LiveLog(
      String name,
      AdminClient cluster,
      Address endpoint,
      long firstIndex,
      long lastIndex,
      String damage) {
    this.name = name;
    this.cluster = cluster;
    this.endpoint = endpoint;
    this.firstIndex = firstIndex;
    this.lastIndex = lastIndex;
    this.damage = damage;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long firstIndex() {
    return firstIndex;
  }

  @Override
  public long lastIndex() {
    return lastIndex;
  }

  String damage() {
    return damage;
  }

  /// @param word HOST:PORT, an id, `leader` or `follower`
  static LiveLog open(String word, AdminClient cluster) {
    Reached reached =
        word.indexOf(':') >= 0
            ? cluster.reachAt(Options.read(() -> Address.parseEndpoint(word)))
            : cluster.reach(word);
    NodeReport report = reached.report();
    return new LiveLog(
        word,
        cluster,
        reached.endpoint(),
        report.details().storage().firstIndex(),
        report.commitIndex(),
        report.details().storage().damage());
  }

  @Override
  public long committedIndex() {
    return lastIndex;
  }

  /// Committed entries do not change any more.
  @Override
  public boolean isInUse() {
    return false;
  }

  @Override
  public Records records(long index) {
    return new Pages(index);
  }

  @Override
  public void close() {}

  /// Requests more entries after it has returned all that it received.
  private final class Pages implements Records {
    private final Deque<LogEntry> entries = new ArrayDeque<>();
    private long next;

    Pages(long next) {
      this.next = next;
    }

    @Override
    public @Nullable LogRecord next() {
      if (next > lastIndex) {
        return null;
      }
      if (entries.isEmpty()) {
        entries.addAll(cluster.log(endpoint, next));
      }
      LogEntry entry = entries.poll();
      if (entry == null || entry.index() != next) {
        throw ClusterException.local(
            "node %s did not send entry %d".formatted(name, next),
            "a snapshot may have replaced it meanwhile; run the command again");
      }
      next++;
      return new LogRecord(entry, null, false, false);
    }
  }
}
