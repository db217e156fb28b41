package io.raftctl.lab.simulation.client;

import io.raftctl.api.Address;
import io.raftctl.api.Problem;
import io.raftctl.client.logic.Failover;
import io.raftctl.client.store.logic.WatchCursor;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.invariants.WatchCheck;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.watch.WatchReply;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A watch that goes on at one node after another. It performs the steps that the production
/// [WatchCursor] and [Failover] decide, and has a [WatchCheck] check each reply.
final class SimulatedFeed {
  /// The longest delay with which the client reads a reply.
  private static final int READ_MICROS_MAX = 30_000;

  /// An undisturbed node reports a compaction within this time.
  private static final Duration REPORT_TIME = Duration.ofMillis(100);

  private static final Problem SILENT = Problem.unavailable("no node answers", "");

  private final StoreClients clients;
  private final World world;
  private final ClientProcess process;
  private final KeyRange keys;
  private final Consumer<List<KeyValue>> changed;
  private final Runnable ended;
  private final WatchCursor cursor;
  private final Failover failover;
  private final WatchCheck check;

  private @Nullable WatchConnection current;

  /// The connection that `current` is about to replace.
  private @Nullable WatchConnection old;

  /// Grows with each step. A planned action is dropped if it has grown meanwhile.
  private long steps;

  private int connections;

  /// @param from the first revision; 0 to begin with the next change
  /// @param changed gets the keys after their changes; none after a progress report
  /// @param ended called if the watch ends by a compaction or an outage
  SimulatedFeed(
      StoreClients clients,
      ClientProcess process,
      KeyRange keys,
      long from,
      Consumer<List<KeyValue>> changed,
      Runnable ended) {
    this.clients = clients;
    this.world = clients.world();
    this.process = process;
    this.keys = keys;
    this.changed = changed;
    this.ended = ended;
    this.cursor = new WatchCursor(from, false, process.timeout);
    this.failover = new Failover(process.timeout);
    this.check = new WatchCheck(clients::history, keys);
  }

  /// The next revision to report; 0 until a node has named the newest one.
  long next() {
    return cursor.next();
  }

  /// The number of connections so far.
  int connections() {
    return connections;
  }

  /// Begins or continues at the node that has come furthest, as raftctl does. While there are
  /// faults, it is any node half of the time, so that nodes which are behind have watches too.
  void connect() {
    boolean isAny = !world.isSettling() && process.random.nextBoolean();
    SimulatedNode node = isAny ? process.anyNode() : process.furthest(failover.avoided());
    Problem end = node == null ? null : failover.chose(node.address());
    if (node == null) {
      fail(null, SILENT);
    } else if (end != null) {
      end();
    } else {
      connect(node);
    }
  }

  /// Begins at a node.
  ///
  /// @return the rule for the beginning of the watch on this connection
  WatchCheck.Start connect(SimulatedNode node) {
    world.coverage().reach(Mark.WATCH_MOVED, connections++ > 0 ? 1 : 0);
    show("connects at revision " + cursor.next() + " to node " + node.id());
    WatchCheck.Start start =
        check.requested(cursor.next() == 0 ? clients.answered() : clients.shown().by(node.id()));
    current = new WatchConnection(process, node, keys, cursor.next());
    cursor.opened(process.nanos());
    await();
    return start;
  }

  /// Waits for the next reply of the current connection.
  private void await() {
    WatchConnection connection = Objects.requireNonNull(current);
    steps++;
    Runnable readSoon =
        () -> {
          if (connection.isReadable()) {
            steps++;
            connection.onReply(() -> {});
            Duration delay = Duration.ofNanos(1_000L * process.random.nextInt(READ_MICROS_MAX));
            plan(delay, () -> read(connection));
          }
        };
    connection.onReply(readSoon);
    plan(
        cursor.silenceMax().minus(REPORT_TIME),
        () -> {
          long oldest = connection.oldestRevision();
          plan(REPORT_TIME, () -> silent(connection, oldest));
        });
    readSoon.run();
  }

  private void plan(Duration delay, Runnable action) {
    long planned = steps;
    process.after(
        delay,
        () -> {
          if (steps == planned) {
            action.run();
          }
        });
  }

  /// @param oldest the oldest revision of the node a moment ago
  private void silent(WatchConnection connection, long oldest) {
    if (connection.isReadable()) { // The link was cut for a while, or the node has crashed.
      read(connection);
      return;
    }
    if (connection.isServing()) {
      check.reached(oldest);
    }
    perform(cursor.silent(), connection, List.of());
  }

  private void read(WatchConnection connection) {
    WatchReply reply;
    try {
      reply = connection.read();
    } catch (RequestException end) {
      fail(connection, end.problem());
      return;
    }
    long next = cursor.next();
    show(reply);
    switch (reply) {
      case WatchReply.Created(_, long revision) -> {
        check.created(revision);
        perform(cursor.created(revision, process.nanos()), connection, List.of());
      }
      case WatchReply.Events(_, long revision, List<KeyChange> events, _) ->
          progress(connection, revision, events);
      case WatchReply.Progress(_, long revision) -> progress(connection, revision, List.of());
      case WatchReply.Compacted(_, long oldest) -> {
        WatchCursor.Step step = cursor.compacted(oldest);
        clients.history().checkCompacted("watch", next);
        if (step == WatchCursor.Step.LOST) {
          world.coverage().reach(Mark.WATCH_COMPACTED);
          check.ended(next, oldest, connection.isServing());
        }
        perform(step, connection, List.of());
      }
      case WatchReply.Refused _, WatchReply.Cancelled _, WatchReply.Revoked _ ->
          throw new Violation("watch: the node answered " + reply);
    }
  }

  private void progress(WatchConnection connection, long revision, List<KeyChange> events) {
    clients.history().checkEvents(cursor.next(), revision, keys, events);
    events.forEach(event -> clients.shown().shows(connection.node.id(), event.revision()));
    perform(cursor.progressed(revision, process.nanos()), connection, events);
  }

  private void perform(WatchCursor.Step step, WatchConnection from, List<KeyChange> events) {
    switch (step) {
      case READ -> await();
      case REPORT, REPORT_AND_REPLACE -> {
        failover.succeeded();
        if (step == WatchCursor.Step.REPORT) {
          goOn(from, null);
        } else {
          goOn(null, from);
        }
        changed.accept(events.stream().map(KeyChange::pair).toList());
      }
      case REPLACE, RESTART -> {
        failover.succeeded();
        goOn(null, step == WatchCursor.Step.REPLACE ? from : null);
      }
      case RETURN -> goOn(old, null);
      case FAIL -> fail(from, SILENT);
      case LOST -> end();
    }
  }

  private void goOn(@Nullable WatchConnection asCurrent, @Nullable WatchConnection asOld) {
    keep(asCurrent, asOld);
    if (asCurrent == null) {
      plan(Duration.ZERO, this::connect);
    } else {
      await();
    }
  }

  /// @param connection null if no node was found
  private void fail(@Nullable WatchConnection connection, Problem problem) {
    keep(null, old);
    show("fails: " + problem.message());
    Address node = connection == null ? null : connection.node.address();
    if (failover.failed(node, problem, process.nanos()) == null) {
      plan(Failover.PAUSE, this::connect);
    } else {
      end();
    }
  }

  private void end() {
    close();
    ended.run();
  }

  private void show(Object what) {
    world.trace().show("-", () -> "watch from %s: %s".formatted(keys.start(), what));
  }

  /// Sets the current and the old connection, and closes any other one.
  @SuppressWarnings("ReferenceEquality")
  private void keep(@Nullable WatchConnection asCurrent, @Nullable WatchConnection asOld) {
    steps++;
    for (WatchConnection open : new @Nullable WatchConnection[] {current, old}) {
      if (open != null) {
        open.onReply(() -> {});
        if (open != asCurrent && open != asOld) {
          open.close();
        }
      }
    }
    current = asCurrent;
    old = asOld;
  }

  void close() {
    keep(null, null);
  }
}
