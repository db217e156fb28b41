package io.raftctl.cli.log;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.AdminClient.Reached;
import io.raftctl.client.LogEntry;
import io.raftctl.client.LogFeed;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `log` without an action: the committed commands of one node.
final class CommittedCommands {
  private static final Duration FOLLOW_WAIT = Duration.ofSeconds(10);

  private final AdminClient cluster;
  private final boolean all;
  private final Report report;

  /// @param all whether to show other entries too, such as no-op and configuration entries
  CommittedCommands(AdminClient cluster, boolean all, Report report) {
    this.cluster = cluster;
    this.all = all;
    this.report = report;
  }

  /// @param selector the node to read, or null for the most up-to-date one
  /// @param first the index to start at, or null for the first one of the node
  /// @param follow whether to wait for more entries at the end
  ExitCode print(@Nullable String selector, @Nullable Long first, boolean follow) {
    Reached reached = cluster.reach(selector);
    long oldest = reached.report().details().storage().firstIndex();
    long begin = first != null ? first : oldest;
    try {
      if (follow) {
        follow(cluster.feed(selector, reached.endpoint(), begin));
      } else {
        // Stops at the entry that is committed now. Otherwise the output for a busy cluster would
        // never end.
        print(reached.endpoint(), begin, reached.report().commitIndex());
      }
    } catch (ClusterException e) {
      if (e.is(ErrorCode.NOT_FOUND) && begin < oldest) {
        // The node's hint names a parameter of its route, and not the option of this command.
        throw new ClusterException(
            ErrorCode.NOT_FOUND, e.problem().message(), "use --from " + oldest);
      }
      throw e;
    }
    return ExitCode.DONE;
  }

  private void print(Address endpoint, long first, long last) {
    long next = first;
    while (next <= last && !report.console().isClosed()) {
      List<LogEntry> entries = cluster.log(endpoint, next);
      if (entries.isEmpty()) {
        return;
      }
      entries.stream().filter(entry -> entry.index() <= last).forEach(this::show);
      next = entries.getLast().index() + 1;
    }
  }

  /// Runs until this thread is interrupted, the output is closed, or no node can continue the log.
  private void follow(LogFeed feed) {
    report.console().exitWithReader();
    while (!report.console().isClosed() && !Thread.currentThread().isInterrupted()) {
      try {
        feed.next(FOLLOW_WAIT).forEach(this::show);
      } catch (ClusterException e) {
        if (!Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }

  private void show(LogEntry entry) {
    if (!all && !entry.kind().equals(LogEntry.COMMAND)) {
      return;
    }
    if (report.json()) {
      report.line(LogLine.json(entry));
      return;
    }
    String content = LogLine.content(entry) + LogLine.mark(entry);
    report.line(LogLine.row(entry, LogLine.request(entry), content));
  }
}
