package io.raftctl.lab.torture.workload;

import io.raftctl.api.ClusterException;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.stream.StreamClient;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// A client that runs one operation at a time and records it.
///
/// The record says `DONE` only after an acknowledgement, and `FAILED` only if the operation can
/// never change anything. An operation with an unknown outcome may still take effect during the
/// next one. The client then gets a new number, because one client of a history runs one operation
/// at a time.
///
/// Owned by one thread.
final class RecordingClient implements AutoCloseable {
  /// The timeout of a request for a command's outcome.
  private static final Duration OUTCOME_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(3);

  /// The store's reply for a missing key.
  private static final String MISSING = "(not found)";

  private final Endpoints endpoints;
  private final Recorder recorder;
  private final StreamClient client;
  private String number;

  /// The answer to a command.
  ///
  /// @param result [Result#REFUSED] if the state machine refused the command, [Result#FAILED] if it
  ///   was never applied
  /// @param reply the state machine's reply, or empty
  record Reply(Result result, String reply) {
    boolean done() {
      return result == Result.DONE;
    }

    /// Whether the state machine replied, even with a refusal.
    boolean answered() {
      return result == Result.DONE || result == Result.REFUSED;
    }

    /// Whether the command was refused because its key is missing.
    boolean missing() {
      return result == Result.REFUSED && reply.equals(MISSING);
    }

    private static Reply of(Outcome outcome) {
      return switch (outcome) {
        case Outcome.Done done -> new Reply(done.ok() ? Result.DONE : Result.REFUSED, done.reply());
        case Outcome.NotApplied _ -> new Reply(Result.FAILED, "");
        case Outcome.Indeterminate _ -> new Reply(Result.UNKNOWN, "");
      };
    }
  }

  /// @param timeout the timeout of a command
  RecordingClient(Endpoints endpoints, Recorder recorder, Duration timeout) {
    this.endpoints = endpoints;
    this.recorder = recorder;
    this.client = new StreamClient(endpoints, timeout);
    this.number = recorder.newClient();
  }

  /// The client's current number in the history.
  String number() {
    return number;
  }

  long now() {
    return recorder.now();
  }

  /// Returns an unused value.
  String newValue() {
    return recorder.newValue();
  }

  /// A client of the store with revisions, whose requests are not recorded.
  StoreClient store() {
    return new StoreClient(new ClusterClient(endpoints, STORE_TIMEOUT));
  }

  /// Submits a command without recording it.
  Reply submit(String command) throws InterruptedException {
    return Reply.of(ask(command, false));
  }

  /// Submits a command without recording it. If no answer comes, asks for the outcome, and cancels
  /// the command if it has not been applied. The result is unknown only if that request fails or
  /// the cluster no longer knows the outcome.
  Reply submitAndResolve(String command) throws InterruptedException {
    Outcome outcome = ask(command, false);
    if (outcome instanceof Outcome.Indeterminate unknown) {
      try {
        return switch (new ClusterClient(endpoints, OUTCOME_TIMEOUT)
            .outcome(unknown.requestId(), unknown.since(), true)) {
          case Outcome.RequestStatus.Applied(Outcome.Done first) -> Reply.of(first);
          case Outcome.RequestStatus.Cancelled _ -> new Reply(Result.FAILED, "");
          case Outcome.RequestStatus.NotYetApplied _, Outcome.RequestStatus.Forgotten _ ->
              new Reply(Result.UNKNOWN, "");
        };
      } catch (ClusterException e) {
        return Reply.of(unknown);
      }
    }
    return Reply.of(outcome);
  }

  /// Reads a register and records it.
  Reply get(String key) throws InterruptedException {
    return get(key, Value::of, Value.NIL);
  }

  /// Reads a key and records it. A read without an answer is recorded as failed, since it changes
  /// nothing.
  ///
  /// @param parser converts the key's text to the recorded value
  /// @param missing the recorded value of a missing key
  Reply get(String key, java.util.function.Function<String, Value> parser, Value missing)
      throws InterruptedException {
    long call = now();
    Reply reply = Reply.of(ask("get " + key, true));
    Value out =
        switch (reply.result) {
          case DONE -> parser.apply(reply.reply);
          case REFUSED -> missing;
          case FAILED, UNKNOWN -> Value.ABSENT;
        };
    record(
        Function.GET, key, Value.ABSENT, out, call, reply.answered() ? Result.DONE : Result.FAILED);
    return reply;
  }

  /// Writes a value and records it.
  Reply put(String key, String value) throws InterruptedException {
    long call = now();
    Reply reply = submit("put " + key + " " + value);
    record(Function.PUT, key, Value.of(value), Value.ABSENT, call, reply.result);
    return reply;
  }

  /// Replaces a value by `cas` and records it. If the key is missing, the `cas` is recorded as a
  /// read of nil.
  Reply cas(String key, String expected, String value) throws InterruptedException {
    long call = now();
    Reply reply = submit("cas " + key + " " + expected + " " + value);
    if (reply.missing()) {
      record(Function.GET, key, Value.ABSENT, Value.NIL, call, Result.DONE);
    } else {
      Value values = Value.of(List.of(Value.of(expected), Value.of(value)));
      Value found = reply.result == Result.REFUSED ? Value.of(reply.reply) : Value.ABSENT;
      record(Function.CAS, key, values, found, call, reply.result);
    }
    return reply;
  }

  /// Records an operation that ends now, or never if its outcome is unknown.
  void record(Function function, String key, Value in, Value out, long call, Result result) {
    long end = result == Result.UNKNOWN ? Operation.OPEN : now();
    recorder.record(new Operation(number, function, key, in, out, call, end, result));
    if (result == Result.UNKNOWN) {
      number = recorder.newClient();
    }
  }

  private Outcome ask(String command, boolean readOnly) throws InterruptedException {
    long call = now();
    byte[] bytes = command.getBytes(StandardCharsets.UTF_8);
    BlockingQueue<Outcome> answer = new ArrayBlockingQueue<>(1);
    if (readOnly) {
      client.read(bytes, answer::add);
    } else {
      client.submit(bytes, answer::add);
    }
    Outcome outcome = answer.take(); // The client's timeout bounds the wait.
    if (outcome instanceof Outcome.Done done) {
      recorder.answered(call, done.term());
    }
    return outcome;
  }

  @Override
  public void close() {
    client.close();
  }
}
