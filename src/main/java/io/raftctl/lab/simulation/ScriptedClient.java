package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.node.Answer;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client or an operator in a [ScriptedWorld], who waits for the answer to each request. Time
/// passes meanwhile.
final class ScriptedClient {
  private static final long RETRY_MICROS = 20_000;

  /// Sends a request to a node once.
  interface Attempt {
    void send(SimulatedNode node, Consumer<Answer> done);
  }

  private final ScriptedWorld world;

  ScriptedClient(ScriptedWorld world) {
    this.world = world;
  }

  /// Repeats a request until there is an answer or the time is over.
  ///
  /// @param command the request, for events
  /// @param changes whether an attempt without an answer may have an effect
  Answer ask(String command, @Nullable NodeId at, long micros, boolean changes, Attempt attempt) {
    long call = world.cluster().history().nextNumber();
    world.cluster().events().asks(world.nowMicros(), at, call, command);
    Answer answer = repeat(at, micros, changes, attempt);
    world.cluster().events().answered(world.nowMicros(), call, answer);
    return answer;
  }

  private Answer repeat(@Nullable NodeId at, long micros, boolean changes, Attempt attempt) {
    long deadline = world.nowMicros() + micros;
    Answer last = new Answer.Unavailable("no node leads");
    boolean doubtful = false;
    SimulatedNode next = at == null ? null : world.cluster().node(at);
    while (world.nowMicros() < deadline) {
      SimulatedNode asked = next == null ? contact() : next;
      next = at == null ? null : world.cluster().node(at);
      if (asked != null) {
        List<Answer> answers = new ArrayList<>();
        attempt.send(asked, answers::add);
        world.passUntil(() -> !answers.isEmpty(), deadline - world.nowMicros());
        last = answers.isEmpty() ? new Answer.Indeterminate("no answer") : answers.getLast();
      }
      switch (last) {
        case Answer.Done _, Answer.Known _, Answer.Denied _ -> {
          return last;
        }
        case Answer.NotLeader(NodeId leader) ->
            next = leader == null ? next : world.cluster().node(leader);
        case Answer.Indeterminate _ -> doubtful |= changes;
        case Answer.Unavailable _ -> {}
      }
      world.pass(Math.min(RETRY_MICROS, Math.max(0, deadline - world.nowMicros())));
    }
    return doubtful ? new Answer.Indeterminate(reason(last)) : new Answer.Unavailable(reason(last));
  }

  /// The node that a client asks first: the leader, or else any that answers; null if none does.
  private @Nullable SimulatedNode contact() {
    return world
        .leader()
        .or(() -> world.observe().answers().stream().findFirst().map(it -> new NodeId(it.id())))
        .map(world.cluster()::node)
        .orElse(null);
  }

  private static String reason(Answer outcome) {
    return switch (outcome) {
      case Answer.Unavailable(String reason, _) -> reason;
      case Answer.Indeterminate(String reason) -> reason;
      case Answer.NotLeader _ -> "the node that was asked last does not lead";
      case Answer.Done _, Answer.Known _, Answer.Denied _ -> "";
    };
  }
}
