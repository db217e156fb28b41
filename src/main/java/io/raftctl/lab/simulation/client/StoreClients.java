package io.raftctl.lab.simulation.client;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.client.ClientSession;
import io.raftctl.client.Outcome;
import io.raftctl.client.logic.Retries;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.invariants.LockHistory;
import io.raftctl.lab.simulation.invariants.ShownStates;
import io.raftctl.lab.simulation.invariants.StoreHistory;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.invariants.WatchCheck;
import io.raftctl.lab.simulation.script.StoreRequest;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.world.NodeRun;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.SimulatedServices;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Cancellation;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.lease.LeaseService;
import io.raftctl.service.store.watch.KeyEventReader;
import io.raftctl.service.store.watch.KeyWatch;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Clients that use the store with revisions through the service layer, and check every answer.
/// Some write like raftctl, which searches for the leader. Others write like clients of etcd, at
/// any node, which passes the request on.
///
/// [StoreHistory] knows the right answer at each revision. In addition, an answer must not be older
/// than one that had arrived before the request was sent.
public final class StoreClients {
  /// The time in which watches must report the last events, and nodes must answer the last
  /// requests, once all nodes agree. A watch may be at a removed node, and must first give it up.
  private static final long END_MICROS = 30_000_000;

  /// The time in which a worker must finish all jobs. Its processes may be slow, or cut off.
  private static final long DRAIN_MICROS = 300_000_000;

  private static final int LOCKS = 4;
  private static final int CANDIDATES = 3;
  private static final int USERS_MAX = 2;
  private static final int STREAM_PUTS = 4;
  private static final int BATCHES = 2;
  private static final int CANCELLING_ONE_IN = 3;

  /// The time for which a client of `/kv` watches.
  private static final Duration EVENTS_TIME = Duration.ofSeconds(1);

  private final World world;
  private final long seed;
  private final RandomGenerator cancellations;
  private final StoreHistory history;
  private final SimulatedQueue queue;
  private final ShownStates shown = new ShownStates("revision");
  private final List<SimulatedWatch> watches = new ArrayList<>();
  private final SortedMap<String, LockHistory> locks = new TreeMap<>();

  /// The highest revision in any answer so far.
  private long answered;

  private long values;
  private int users;

  StoreClients(World world, long seed) {
    this.world = world;
    this.seed = seed;
    this.cancellations = RandomSources.of(seed, "cancellations");
    this.history = new StoreHistory(world.safety());
    this.queue = new SimulatedQueue(this, RandomSources.of(seed, "queue"));
  }

  /// Starts a client with one request. It does nothing until the cluster has revisions.
  ///
  /// @param name identifies the request
  void send(String name, StoreRequest kind) {
    if (world.config().core().appliesAsync() || history().model().revision() == 0) {
      return;
    }
    world.useStore();
    RandomGenerator random = RandomSources.of(seed, "request " + name);
    ClientProcess process = new ClientProcess(world, random);
    RandomStoreRequests requests = new RandomStoreRequests(random, answered);
    switch (kind) {
      case PUT -> write(process, requests.put(unique(name)), _ -> {});
      case DELETE -> write(process, requests.delete(), _ -> {});
      case TXN -> write(process, requests.txn(unique(name)), _ -> {});
      case BATCH -> writeBatches(process, () -> requests.batch(unique(name)), BATCHES);
      case COMPACT -> write(process, requests.compact(), _ -> {});
      case READ -> read(process, requests);
      case WATCH -> watch(process, requests, name);
      case LEASE -> new SimulatedLease(this, process, name).begin();
      case USER -> {
        if (keepsSessions() && ++users <= USERS_MAX) {
          new SimulatedUser(this, process, "user" + name).begin();
        }
      }
      case STREAM ->
          new SimulatedStream(this, process)
              .begin(Stream.generate(() -> requests.put(unique(name))).limit(STREAM_PUTS).toList());
      case EVENTS -> readEvents(process, requests.keys());
      case HISTORY -> world.keepHistory();
      case LOCK -> compete("lock" + random.nextInt(LOCKS), random);
      case JOBS -> queue.addBatch(process);
    }
  }

  private void writeBatches(ClientProcess process, Supplier<Request> batches, int count) {
    if (count > 0) {
      write(process, batches.get(), _ -> writeBatches(process, batches, count - 1));
    }
  }

  /// A value that no other request writes.
  private String unique(String name) {
    return name + "." + ++values;
  }

  /// A put with a value that no other request writes.
  Request.Put leased(Bytes key, long lease) {
    return new Request.Put(key, Bytes.of(unique("")), lease, false, false, false);
  }

  World world() {
    return world;
  }

  /// The highest revision in any answer so far.
  long answered() {
    return answered;
  }

  ShownStates shown() {
    return shown;
  }

  /// The history with all entries that any node has applied.
  StoreHistory history() {
    long applied = 0;
    for (SimulatedNode node : world.machines()) {
      applied = Math.max(applied, node.appliedIndex());
    }
    history.advance(applied);
    return history;
  }

  /// Writes in one of the two ways.
  ///
  /// @param done not called if the write fails
  void write(ClientProcess process, Request request, Consumer<Result> done) {
    if (process.random.nextBoolean()) {
      submit(process, request, done);
    } else {
      writeAt(process.anyNode(), process, request, done);
    }
  }

  /// Writes like raftctl: as a command with a request id, which is sent until the time is over.
  ///
  /// @param done not called if the write fails
  void submit(ClientProcess process, Request request, Consumer<Result> done) {
    submit(process, request, done, () -> {});
  }

  /// @param failed called if the store refuses the write, or if the time is over
  void submit(ClientProcess process, Request request, Consumer<Result> done, Runnable failed) {
    ClientSession session = process.session();
    RequestId id = session.next();
    long floor = answered;
    Supplier<RequestHeader> header =
        () -> new RequestHeader(id, session.since(), session.settledBelow(), 0);
    process.callLeader(
        Retries.Kind.COMMAND,
        submission(process, header, RequestFormat.encode(request)),
        reply -> {
          session.settle(id);
          if (!written(request, reply, floor, done)) {
            failed.run();
          }
        },
        problem -> {
          if (session.giveUp(id, problem) instanceof Outcome.NotApplied) {
            history().refused(request);
          }
          failed.run();
        });
  }

  /// A call that submits a command with a request id.
  static ClientProcess.Call<Reply> submission(
      ClientProcess process, Supplier<RequestHeader> header, byte[] command) {
    return process.request(
        ClientApi.RAFTCTL,
        (services, caller) ->
            services.reply(
                done -> services.commands().submit(caller, header.get(), command, done)));
  }

  /// Checks the reply to a write.
  ///
  /// @return false if the store has refused the write. `done` is not called then
  boolean written(Request request, Reply reply, long floor, Consumer<Result> done) {
    try {
      done.accept(written(request, Result.of(reply), floor));
      return true;
    } catch (StoreException refusal) { // The history checks whether it was justified.
      return false;
    }
  }

  /// Writes like a client of etcd, in one attempt. Half of these writes have an id, so that the
  /// node may repeat them. That needs a session which does not expire meanwhile.
  private void writeAt(
      SimulatedNode node, ClientProcess process, Request request, Consumer<Result> done) {
    RequestId id =
        keepsSessions() && process.random.nextBoolean()
            ? new RequestId(world.nextSession(), 1)
            : null;
    long floor = answered;
    process
        .request(
            ClientApi.ETCD,
            (services, caller) -> {
              Caller client =
                  caller.withWriteId(id).withCancellation(cancellation(node, services, request));
              return services.store().execute(client, request, Result.class);
            })
        .to(
            node,
            process.timeout,
            result -> done.accept(written(request, result, floor)),
            failure -> {
              world
                  .coverage()
                  .reach(
                      Mark.WRITE_CANCELLED,
                      failure.problem().equals(RequestException.dropped().problem()) ? 1 : 0);
              if (id == null && failure.isTemporary()) {
                history().refused(request);
              }
            });
  }

  /// Some clients give up soon after their write has arrived, and others during an election.
  private Cancellation cancellation(SimulatedNode node, SimulatedServices services, Request write) {
    Cancellation cancellation = new Cancellation();
    if (StoreHistory.isUnique(write) && cancellations.nextInt(CANCELLING_ONE_IN) == 0) {
      long micros = cancellations.nextLong(cancellations.nextBoolean() ? 300 : 300_000);
      services.after(
          Duration.ofNanos(1_000 * micros),
          () -> {
            world.cancelledWrites().cancelled(node.id(), write);
            if (world.injectedBug().noticesCancellation()) {
              cancellation.cancel();
            }
          });
    }
    return cancellation;
  }

  private boolean keepsSessions() {
    return world.config().core().sessions().equals(SessionLimits.DEFAULT);
  }

  private Result written(Request request, Result result, long floor) {
    history().checkResult(request, result);
    sees(result.revision(), floor);
    return result;
  }

  private void sees(long revision, long floor) {
    Violation.unless(
        revision >= floor,
        "real time: the store answered with revision %d after an answer with %d",
        revision,
        floor);
    answered = Math.max(answered, revision);
  }

  /// A call that renews a lease.
  static ClientProcess.Call<LeaseService.State> renewal(ClientProcess process, long lease) {
    return process.request(
        ClientApi.HTTP, (services, caller) -> services.store().leases().renew(caller, lease));
  }

  /// Reads the newest keys, the oldest ones and others at one node, and the local keys of each.
  private void read(ClientProcess process, RandomStoreRequests requests) {
    Request.Range range = Request.Range.of(requests.keys());
    long newest = history.model().revision();
    long oldest = Math.clamp(history.model().compacted(), 1, newest);
    SimulatedNode chosen = process.anyNode();
    for (long revision : new long[] {0, oldest, requests.revision(newest)}) {
      read(process, range.at(revision), false).to(chosen, process.timeout, _ -> {}, _ -> {});
    }
    for (SimulatedNode node : world.machines()) {
      read(process, range, true).to(node, process.timeout, _ -> {}, _ -> {});
    }
  }

  /// A call that reads, and checks the answer.
  ///
  /// @param isLocal whether the node may answer from its own keys, as for etcd's `serializable`
  ClientProcess.Call<Result.Range> read(
      ClientProcess process, Request.Range range, boolean isLocal) {
    ClientProcess.Call<Result.Range> read =
        process.request(
            ClientApi.HTTP,
            (services, caller) ->
                isLocal
                    ? services.store().readStale(caller, range, Result.Range.class)
                    : services.store().execute(caller, range, Result.Range.class));
    return (node, limit, done, failed) -> {
      long floor = isLocal ? 0 : answered;
      long shownBefore = shown.by(node.id());
      read.to(
          node,
          limit,
          result -> {
            sees(result.revision(), floor);
            shown.answers(node.id(), shownBefore, result.revision());
            history().checkRead(range, result);
            done.accept(result);
          },
          failure -> {
            if (failure.code() == ErrorCode.EXPIRED) {
              history().checkCompacted("store", range.revision());
            }
            failed.accept(failure);
          });
    };
  }

  /// Most watches begin with the next change, and their client writes without waiting for the
  /// confirmation.
  private void watch(ClientProcess process, RandomStoreRequests requests, String name) {
    long from = process.random.nextInt(3) == 0 ? 1 + requests.revision(Math.max(1, answered)) : 0;
    SimulatedWatch watch = new SimulatedWatch(this, process, requests.keys(), from);
    watches.add(watch);
    SimulatedNode node = process.anyNode();
    WatchCheck.Start start = watch.begin(node);
    if (from == 0) {
      writeAt(node, process, requests.put(unique(name)), put -> start.precedes(put.revision()));
    }
  }

  /// Watches for a while at one node, as a client of `/kv` does.
  private void readEvents(ClientProcess process, KeyRange keys) {
    long floor = answered;
    SimulatedNode node = process.anyNode();
    NodeRun run = node.run();
    process
        .<Long>request(
            ClientApi.HTTP, (services, caller) -> services.store().watches().start(caller, keys))
        .to(
            node,
            process.timeout,
            newest -> {
              sees(newest, floor);
              if (run != null && node.isCurrent(run)) {
                KeyEventReader reader = run.services().store().watches().reader(keys, newest + 1);
                run.services().after(EVENTS_TIME, reader::close);
                readEvents(run, reader, keys, newest + 1);
              }
            },
            _ -> {});
  }

  private void readEvents(NodeRun run, KeyEventReader reader, KeyRange keys, long next) {
    try {
      KeyWatch.Batch batch = reader.read();
      history().checkEvents(next, batch.revision(), keys, batch.events());
      world.coverage().reach(Mark.EVENTS_READ, batch.events().size());
      long later = Math.max(next, batch.revision() + 1);
      var _ = reader.due().thenRun(() -> run.plan(0, () -> readEvents(run, reader, keys, later)));
    } catch (StoreException compacted) {
      history().checkCompacted("watch", next);
    }
  }

  /// Several clients ask for a lock.
  private void compete(String name, RandomGenerator random) {
    LockHistory holders = locks.computeIfAbsent(name, _ -> new LockHistory());
    for (int i = 0; i < CANDIDATES; i++) {
      new SimulatedCandidate(this, new ClientProcess(world, random), name, holders).begin();
    }
  }

  /// Checks a cluster that agrees under a leader: all jobs succeed, watches report everything, the
  /// budgets return to zero, and leases end.
  public void checkAtEnd() {
    if (!world.isStoreUsed()) {
      return;
    }
    queue.drain();
    awaitNone(queue::waiting, DRAIN_MICROS, "queue: a reliable worker does not finish %s");
    queue.checkAllSucceeded();
    long newest = history().model().revision();
    watches.forEach(SimulatedWatch::resume);
    awaitNone(() -> closeComplete(newest), END_MICROS, "watch: events are missing for %s");
    awaitNone(this::budgetsInUse, END_MICROS, "budget: all clients are gone, but %s remain");
    awaitNone(
        () ->
            history().model().leases().stream()
                .filter(id -> id != SimulatedWorker.NOTE_LEASE.id())
                .toList(),
        SimulatedLease.SILENT_MICROS_MAX,
        "lease: %s still exist under a leader, though no client renews them");
  }

  /// Closes the watches that have all events up to a revision, because others may wait for their
  /// memory.
  ///
  /// @return the other watches
  private List<SimulatedWatch> closeComplete(long revision) {
    watches.removeIf(watch -> watch.closeIfComplete(revision));
    return watches;
  }

  private List<String> budgetsInUse() {
    return world.runs().flatMap(run -> run.services().budgetUse().inUse().stream()).toList();
  }

  private void awaitNone(Supplier<Collection<?>> left, long micros, String violation) {
    long deadline = world.nowMicros() + micros;
    while (!left.get().isEmpty()) {
      Violation.unless(world.nowMicros() < deadline, violation, left.get());
      world.pass(100_000);
    }
  }
}
