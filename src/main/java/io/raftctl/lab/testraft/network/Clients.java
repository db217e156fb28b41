package io.raftctl.lab.testraft.network;

import static java.util.Objects.requireNonNull;

import io.raftctl.api.Deadline;
import io.raftctl.api.JsonData;
import io.raftctl.lab.linearizability.Checker;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Verdict;
import io.raftctl.lab.linearizability.model.Models;
import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.judge.Requirement;
import io.raftctl.lab.testraft.wire.Packet;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Keeps the requests of all clients, and judges the answers. It needs no knowledge of the messages
/// between the nodes.
public final class Clients {
  private static final Checker CHECKER = new Checker(1, 128 << 20);
  private static final Duration CHECK_TIME_MAX = Duration.ofSeconds(20);

  /// By the name of the client.
  private final LinkedHashMap<String, Call> calls = new LinkedHashMap<>();

  private final LinkedHashMap<Integer, Integer> lastValues = new LinkedHashMap<>();
  private final int nodes;
  private final boolean judgesAnswers;
  private int keys;

  Clients(int nodes, boolean judgesAnswers) {
    this.nodes = nodes;
    this.judgesAnswers = judgesAnswers;
  }

  public Map<String, Call> calls() {
    return Collections.unmodifiableMap(calls);
  }

  public Optional<Call> lastCall() {
    return calls.sequencedValues().reversed().stream().findFirst();
  }

  public int newKey() {
    return ++keys;
  }

  /// Makes the next `cas` of a key expect a value that was never written.
  public void skipValue(int key) {
    lastValues.merge(key, 1, Integer::sum);
  }

  /// No value of a key is written twice, so a read names its write. A `cas` expects the value of
  /// the last write that was sent.
  Call begin(String node, String type, int key, long micros) {
    int number = calls.size() + 1;
    JsonData request = JsonData.of("type", type).and("msg_id", number).and("key", key);
    if (type.equals("cas")) {
      request.put("from", lastValues.computeIfAbsent(key, _ -> 1));
    }
    if (!type.equals("read")) {
      request.put(type.equals("cas") ? "to" : "value", lastValues.merge(key, 1, Integer::sum));
    }
    return calls.computeIfAbsent("c" + number, _ -> new Call(number, node, request, micros));
  }

  void delivered(Packet packet, long micros) {
    for (Call call : calls.values()) {
      if (!call.isAnswered()
          && call.informed.getOrDefault(packet.from(), micros) < packet.micros()) {
        call.informed.putIfAbsent(packet.to(), micros);
        call.hasRoundTrip |= !packet.from().equals(call.node());
      }
    }
  }

  /// @throws Finding if a write was acknowledged before a majority could have it
  void requireMajority(Call call) {
    if (call.isDone() && !call.isRead() && call.informed.size() <= nodes / 2) {
      String reached = String.join(", ", call.informed.keySet());
      throw finding(Requirement.MAJORITY_COMMIT, call, "although it had reached only " + reached);
    }
  }

  /// Checks all answers so far.
  ///
  /// @return false if the check has run out of time or memory
  /// @throws Finding if they are not linearizable
  public boolean check() throws InterruptedException {
    if (!judgesAnswers) {
      return true;
    }
    Deadline end = Deadline.after(CHECK_TIME_MAX);
    List<Operation> history = calls.values().stream().map(Call::operation).toList();
    Verdict verdict =
        CHECKER.check(Models.REGISTER.model(), history, () -> !end.remaining().isPositive());
    if (verdict instanceof Verdict.Illegal illegal) {
      throw explain(illegal.unexplained());
    }
    return verdict instanceof Verdict.Linearizable;
  }

  private Finding explain(Operation wrong) {
    Call call = requireNonNull(calls.get(wrong.client()));
    var ofKey =
        calls.values().stream()
            .filter(other -> other.operation().key().equals(wrong.key()))
            .toList();
    Call source =
        ofKey.stream()
            .filter(other -> !other.isRead() && other.written().equals(wrong.shownValue()))
            .findFirst()
            .orElse(call);
    if (call.isRead() && source.result == Operation.Result.FAILED) {
      String fault = "which is a definite error, but the value was stored";
      return finding(Requirement.DEFINITE_ERROR, source, fault).with(call.steps());
    }
    boolean isLocal = !call.hasRoundTrip || call.informed.size() <= nodes / 2;
    Requirement rule = isLocal && nodes > 1 ? Requirement.READ_QUORUM : Requirement.LINEARIZABILITY;
    var earlier =
        ofKey.stream().filter(other -> other.isDone() && other.operation().end() < wrong.call());
    return finding(rule, call, "which contradicts earlier answers")
        .with(source.steps())
        .with(earlier.flatMap(other -> other.steps().stream()).toList());
  }

  private static Finding finding(Requirement rule, Call call, String fault) {
    String message =
        "%s answered '%s' with '%s', %s".formatted(call.node(), call, call.answer(), fault);
    return new Finding(rule, call.node(), message).with(call.steps());
  }
}
