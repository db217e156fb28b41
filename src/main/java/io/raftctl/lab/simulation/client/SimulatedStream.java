package io.raftctl.lab.simulation.client;

import io.raftctl.api.Address;
import io.raftctl.api.RequestId;
import io.raftctl.client.ClientSession;
import io.raftctl.client.Outcome;
import io.raftctl.client.logic.Failure;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.client.stream.logic.StreamSender;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client that sends several puts on one stream, as `raftctl submit -` does. The production
/// [StreamSender] decides. Puts that are done must have run in their order.
final class SimulatedStream implements StreamSender.Network {
  private static final Duration SWEEP = Duration.ofMillis(100);

  private final StoreClients clients;
  private final ClientProcess process;
  private final StreamSender sender;

  /// The revision of each put that is done, by its number.
  private final TreeMap<Integer, Long> revisions = new TreeMap<>();

  private int open;

  SimulatedStream(StoreClients clients, ClientProcess process) {
    this.clients = clients;
    this.process = process;
    this.sender = new StreamSender(this, process.timeout, false);
  }

  void begin(List<Request.Put> puts) {
    long floor = clients.answered();
    for (Request.Put put : puts) {
      int number = open++;
      sender.add(RequestFormat.encode(put), false, outcome -> ended(number, put, floor, outcome));
    }
    sweep();
  }

  private void sweep() {
    sender.pump();
    if (open > 0) {
      process.after(SWEEP, this::sweep);
    }
  }

  private void ended(int number, Request.Put put, long floor, Outcome outcome) {
    open--;
    if (outcome instanceof Outcome.NotApplied) {
      clients.history().refused(put);
    }
    if (outcome instanceof Outcome.Done done) {
      clients.world().coverage().reach(Mark.STREAM_DONE);
      Reply reply = new Reply(done.ok(), done.reply());
      clients.written(put, reply, floor, result -> revisions.put(number, result.revision()));
      Violation.unless(
          List.copyOf(revisions.values()).equals(revisions.values().stream().sorted().toList()),
          "order: the puts of a stream have the revisions %s",
          revisions);
    }
  }

  @Override
  public long nanos() {
    return process.nanos();
  }

  @Override
  public void after(Duration delay, Runnable action) {
    process.after(delay, action);
  }

  @Override
  public void search(String cluster, Consumer<LeaderSearch.Result> done) {
    process.search(cluster, done);
  }

  @Override
  public ClientSession newSession() {
    return new ClientSession(clients.world().nextSession());
  }

  @Override
  public StreamSender.Connection connect(Address node) {
    process.after(Duration.ZERO, sender::pump);
    return new Link(clients.world().at(node));
  }

  private final class Link implements StreamSender.Connection {
    /// Null once the stream is closed, or if the node has moved.
    private @Nullable SimulatedNode node;

    Link(@Nullable SimulatedNode node) {
      this.node = node;
    }

    @Override
    public boolean isReady() {
      return node != null;
    }

    @Override
    public long setUpNanos() {
      return node == null ? -1 : 0;
    }

    @Override
    public void send(List<StreamSender.Sending> batch, ClientSession session, long settledBelow) {
      for (StreamSender.Sending it : batch) {
        long sequence = it.request().sequence();
        var header =
            new RequestHeader(
                new RequestId(session.id(), sequence), session.since(), settledBelow, it.after());
        StoreClients.submission(process, () -> header, it.request().command())
            .to(
                Objects.requireNonNull(node),
                process.timeout,
                done -> answer(() -> sender.onDone(sequence, 0, 0, done.ok(), done.text())),
                failure -> fail(sequence, failure));
      }
    }

    private void fail(long sequence, Failure failure) {
      if (failure.answered()) {
        answer(() -> sender.onFailed(sequence, failure.problem()));
      } else if (node != null) {
        close();
        sender.onBroken(failure.problem().message());
      }
    }

    private void answer(Runnable outcome) {
      if (node != null) {
        outcome.run();
        sender.onAnswers();
      }
    }

    @Override
    public void close() {
      node = null;
    }
  }
}
