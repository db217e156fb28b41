package io.raftctl.lab.simulation.client;

import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.lab.simulation.observers.ClientHistory;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Action.Request;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Answer;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.store.CommandText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A client that repeats its writes whenever this is allowed, until it has an answer or gives up.
///
/// It uses sessions in all the ways that the protocol allows: it orders its requests, repeats
/// answered ones, cancels them, and asks nodes that do not lead. [ClientProcess] behaves like
/// raftctl's own client.
final class SimulatedClient {
  /// The most doublings of the wait before another attempt.
  private static final int BACKOFF_DOUBLINGS_MAX = 4;

  /// The time after which an attempt without an answer is given up; a later answer does not count.
  private static final long TRY_MICROS = 1_000_000;

  private final int number;
  private final long seed;
  private final World world;
  private final SimulatedClients workload;
  private SimulatedSession session;

  SimulatedClient(int number, long seed, World world, SimulatedClients workload) {
    this.number = number;
    this.seed = seed;
    this.world = world;
    this.workload = workload;
    this.session = workload.newSession(RandomSources.of(seed, "client " + number));
  }

  /// Sends a request.
  ///
  /// @param ended called when the client stops waiting for the answer
  void send(Action.Ask ask, Runnable ended) {
    RandomGenerator random = RandomSources.of(seed, "request " + number + "." + ask.number());
    new Sending(ask, random, ended).begin();
  }

  /// One request with all its attempts.
  private final class Sending {
    private final Action.Ask ask;

    /// Draws only how this request is sent.
    private final RandomGenerator random;

    private final Runnable ended;

    Sending(Action.Ask ask, RandomGenerator random, Runnable ended) {
      this.ask = ask;
      this.random = random;
      this.ended = ended;
    }

    void begin() {
      if (ask.request() instanceof Request.Get(String key, Consistency consistency)) {
        read(key, consistency);
        return;
      }
      if (random.nextInt(50) == 0) {
        session = workload.newSession(random);
      }
      long floor = workload.answeredIndex();
      send(ask.request() instanceof Request.Put(String key) ? put(key, floor) : incr(floor));
    }

    private SimulatedWrite incr(long floor) {
      String key = "c" + number;
      return new SimulatedWrite(
          session, key, "incr " + key, floor, workload.ask(number, "incr", key, 1));
    }

    private SimulatedWrite put(String key, long floor) {
      String value = number + "." + ask.number();
      String command = CommandText.join(List.of("put", key, value));
      return new SimulatedWrite(
          session, key, command, floor, workload.ask(number, "put", key, value));
    }

    private void read(String key, Consistency consistency) {
      // A stale read may return older data than earlier answers. A lease depends on clocks.
      boolean mayBeOld =
          consistency == Consistency.STALE
              || (consistency == Consistency.LEASE && world.config().has(FaultConfig.JUMPS));
      long floor = mayBeOld ? 0 : workload.answeredIndex();
      ClientHistory.Call call = mayBeOld ? null : workload.ask(number, "get", key, null);
      byte[] query = CommandText.join(List.of("get", key)).getBytes(StandardCharsets.UTF_8);
      SimulatedNode node = target();
      long shownBefore = mayBeOld ? 0 : workload.shown().by(node.id());
      node.read(
          query,
          consistency,
          delayed(outcome -> {
            if (outcome instanceof Answer.Done done) {
              workload.onRead(call, key, floor, done.id().index(), done.reply());
              workload.shown().answers(node.id(), shownBefore, done.id().index());
            } else {
              workload.onNoRead(call);
            }
            ended.run();
          }));
    }

    private SimulatedNode target() {
      return workload.target(random);
    }

    /// Delivers an answer to the client after a delay, as a separate event.
    private Consumer<Answer> delayed(Consumer<Answer> action) {
      return outcome -> world.after(1 + random.nextLong(2_000), () -> action.accept(outcome));
    }

    private void send(SimulatedWrite write) {
      int attempt = ++write.tries;
      Consumer<Answer> end =
          outcome -> {
            if (attempt == write.tries) {
              onOutcome(write, outcome);
            }
          };
      write.sendTo(target(), delayed(end));
      world.after(TRY_MICROS, () -> end.accept(new Answer.Indeterminate("no answer in time")));
    }

    private void onOutcome(SimulatedWrite write, Answer outcome) {
      write.tries++; // Later answers to this attempt do not count.
      switch (outcome) {
        case Answer.Done done -> {
          workload.onDone(write, done.id().index(), done.reply());
          if (random.nextInt(10) == 0) {
            repeat(write, done);
          } else {
            write.session.settled(write.id);
          }
          ended.run();
        }
        case Answer.NotApplied _ -> tryAgain(write);
        case Answer.Indeterminate _ -> {
          write.doubtful = true;
          tryAgain(write);
        }
        case Answer.Known known -> {
          Violation.unless(
              known.requestState() instanceof RequestState.Forgotten,
              "nobody cancelled %s, and it was answered %s",
              write.id,
              known);
          onForgotten(write);
        }
      }
    }

    /// Sends a completed write again, which must get the same answer.
    private void repeat(SimulatedWrite write, Answer.Done first) {
      Consumer<Answer> check =
          outcome -> {
            if (outcome instanceof Answer.Done again) {
              Violation.unless(
                  again.equals(first),
                  "retry: %s was answered %s, then %s",
                  write.id,
                  first,
                  again);
            } else if (outcome instanceof Answer.Known) {
              workload.onExpired(write.id);
            }
            write.session.settled(write.id);
          };
      write.sendTo(target(), delayed(check));
    }

    /// The session has expired. The last attempt had no effect. If no earlier attempt is in doubt,
    /// the write had no effect at all.
    private void onForgotten(SimulatedWrite write) {
      workload.onExpired(write.id);
      if (write.doubtful) {
        workload.onUnknown(write);
      } else {
        workload.onNeverApplied(write);
      }
      write.session.givenUp(write.id);
      if (session == write.session) {
        session = workload.newSession(random);
      }
      ended.run();
    }

    private void tryAgain(SimulatedWrite write) {
      boolean enough = world.isSettling() || random.nextInt(12) == 0;
      if (!enough) {
        // `tries` grows by two for each attempt.
        int doublings = Math.min(write.tries / 4, BACKOFF_DOUBLINGS_MAX);
        world.after(100 + random.nextLong(30_000L << doublings), () -> send(write));
        return;
      }
      write.session.givenUp(write.id);
      if (!write.doubtful) {
        workload.onNeverApplied(write);
      } else {
        askOutcome(write, random.nextBoolean());
      }
      ended.run();
    }

    /// @param cancels whether to cancel the request. After the answer, it then either has run or
    ///   can never run
    private void askOutcome(SimulatedWrite write, boolean cancels) {
      Consumer<Answer> done = delayed(answer -> onRequestState(write, answer));
      target().outcome(write.id, write.session.since(), cancels, done);
    }

    private void onRequestState(SimulatedWrite write, Answer answer) {
      if (!(answer instanceof Answer.Known known)) {
        workload.onUnknown(write);
        return;
      }
      switch (known.requestState()) {
        case RequestState.Applied applied ->
            workload.onRan(write, applied.at().index(), applied.reply());
        case RequestState.Cancelled _ -> workload.onNeverApplied(write);
        case RequestState.NotYetApplied _ -> {
          workload.checkNotApplied(write.id, known.asOf().index());
          workload.onUnknown(write);
        }
        case RequestState.Forgotten _ -> {
          workload.onExpired(write.id);
          workload.onUnknown(write);
        }
      }
    }
  }
}
