package io.raftctl.lab.simulation.client;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import io.raftctl.service.store.watch.CompactedHistories;
import io.raftctl.service.store.watch.WatchOptions;
import io.raftctl.service.store.watch.WatchReply;
import io.raftctl.service.store.watch.WatchRequest;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The stream of one watch between a client and the production [WatchService] of a node. Its
/// replies wait in their order until the client reads them.
final class WatchConnection implements ReplyStream<WatchReply> {
  /// The node sends no more while this many replies are unread.
  private static final int UNREAD_MAX = 2;

  /// A node has memory for nine such streams.
  private static final long STREAM_BYTES = 20 << 10;

  /// A node keeps compacted events for [CompactedHistories#KEPT], by its own clock. So a watch may
  /// end only if its unread replies have held the node back for about that long.
  private static final long KEPT_NANOS = CompactedHistories.KEPT.toNanos() * 9 / 10;

  private static final WatchOptions OPTIONS = new WatchOptions(true, true, true, false, true);

  final SimulatedNode node;

  private final ClientProcess client;
  private final @Nullable NodeRun run;
  private final Deque<WatchReply> unread = new ArrayDeque<>();

  /// [NodeRun#disturbances] when the connection was opened.
  private final long disturbances;

  private Runnable onReply = () -> {};
  private boolean hasReported;
  private boolean isReleased;

  /// The time at which the node stopped sending, because the client did not read.
  private long blockedNanos;

  /// The length of each time in which the node could not send, by its end.
  private final TreeMap<Long, Long> stalls = new TreeMap<>();

  /// Whether the watch has ended after it was held back for [#KEPT_NANOS].
  private boolean wasStalled;

  private @Nullable Throwable failure;

  /// Null unless the node serves the stream. The same holds for its memory.
  private @Nullable RequestStream<WatchRequest> stream;

  private Budget.@Nullable Hold memory;

  /// Asks for a watch and for a progress report, as `raftctl watch` does.
  ///
  /// @param from the first revision; 0 for the changes after the request
  WatchConnection(ClientProcess client, SimulatedNode node, KeyRange keys, long from) {
    this.client = client;
    this.node = node;
    NodeRun at = node.run();
    this.run = at;
    this.disturbances = at == null ? 0 : at.disturbances();
    if (at == null) {
      failure = new RequestException(ClientProcess.REFUSED.problem());
    } else if (client.reaches(node)) {
      client.deliver(
          at, () -> open(at.services(), new WatchRequest.Create(0, keys, from, OPTIONS)));
    }
  }

  private void open(SimulatedServices services, WatchRequest.Create create) {
    if (isReleased) {
      return; // A node that was paused may get the end of the stream first.
    }
    Budget.Account account = services.newAccount();
    memory = services.tryOpenStream(account, STREAM_BYTES);
    if (memory == null) {
      end(new RequestException(ErrorCode.UNAVAILABLE, "no memory for a stream", ""));
      return;
    }
    services.budgetUse().taken(Share.STREAMS, STREAM_BYTES);
    Caller caller =
        SimulatedServices.caller(ClientApi.HTTP, client.timeout)
            .withMemory(new RequestMemory(account));
    RequestStream<WatchRequest> opened = services.store().watches().open(caller, this);
    stream = opened;
    opened.onRequest(create);
    opened.onRequest(new WatchRequest.Progress());
  }

  @Override
  public boolean isReady() {
    return unread.size() < UNREAD_MAX;
  }

  @Override
  public void send(WatchReply reply) {
    if (reply instanceof WatchReply.Compacted) {
      Collection<Long> recent = stalls.tailMap(client.nanos() - KEPT_NANOS).values();
      wasStalled = recent.stream().mapToLong(it -> it).sum() >= KEPT_NANOS;
    }
    unread.add(loaded(reply));
    blockedNanos = unread.size() == UNREAD_MAX ? client.nanos() : blockedNanos;
    onReply.run();
  }

  /// The node reads large values while it encodes a reply.
  private static WatchReply loaded(WatchReply reply) {
    if (!(reply instanceof WatchReply.Events it)) {
      return reply;
    }
    List<KeyChange> events = new ArrayList<>(it.events());
    events.replaceAll(event ->
        new KeyChange(
            event.pair().loaded(), event.previous() == null ? null : event.previous().loaded()));
    return new WatchReply.Events(it.id(), it.revision(), events, it.mayBeSplit());
  }

  @Override
  public void requestNext() {} // Both requests arrive together.

  @Override
  public void end(@Nullable Throwable cause) {
    failure = cause == null ? new RequestException(EtcdError.WATCH_CANCELED) : cause;
    onReply.run();
  }

  /// Sets the action for each further reply, and for the end. It must only plan an event.
  void onReply(Runnable action) {
    onReply = action;
  }

  /// Whether [#read] has a result now. A crash of the node ends the stream.
  boolean isReadable() {
    return client.reaches(node) && (!unread.isEmpty() || failure != null || !isNodeAlive());
  }

  private boolean isNodeAlive() {
    return run != null && node.isCurrent(run);
  }

  /// @throws RequestException if the stream has ended
  WatchReply read() {
    if (unread.isEmpty()) {
      throw SimulatedServices.problem(
          failure == null ? new RequestException(EtcdError.CONNECTION_LOST) : failure);
    }
    if (!isReady() && run != null && stream != null) {
      stalls.merge(client.nanos(), client.nanos() - blockedNanos, Long::sum);
      client.deliver(run, stream::onReady);
    }
    WatchReply reply = unread.remove();
    hasReported |= reply instanceof WatchReply.Events || reply instanceof WatchReply.Progress;
    return reply;
  }

  /// Whether nothing has disturbed the watch: it has begun to report, the client has read all
  /// replies in time, and the node has neither crashed, paused nor loaded a snapshot.
  boolean isServing() {
    boolean isCalm = run != null && isNodeAlive() && run.disturbances() == disturbances;
    return isCalm && hasReported && !wasStalled && unread.isEmpty();
  }

  /// The oldest revision that the node can report now.
  long oldestRevision() {
    return run == null ? 0 : run.services().store().localKeys().watchableRevision();
  }

  /// The node notices this also behind a cut link, as it does by its keep-alive probes.
  void close() {
    NodeRun at = run;
    if (at != null) {
      client.deliver(at, () -> release(at.services()));
    }
  }

  private void release(SimulatedServices services) {
    isReleased = true;
    if (stream != null && memory != null) {
      stream.onCancel();
      services.budgetUse().returned(Share.STREAMS, STREAM_BYTES);
      memory.close();
    }
  }
}
