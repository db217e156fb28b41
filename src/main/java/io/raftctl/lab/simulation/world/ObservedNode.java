package io.raftctl.lab.simulation.world;

import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Node;
import io.raftctl.node.NodeRequest;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.statemachine.session.SessionCommand;
import java.time.Duration;
import java.util.function.Consumer;

/// The [Node] of one run. It shows each request to the checks, and to an injected bug.
final class ObservedNode extends Node {
  private final SimulatedNode machine;
  private final NodeRun run;

  ObservedNode(SimulatedNode machine, NodeRun run) {
    super(machine.id(), machine.clock(), machine.hasAccessCopy() ? machine.accessCopy() : null);
    this.machine = machine;
    this.run = run;
  }

  @Override
  public void request(
      NodeRequest request,
      Duration timeout,
      Cancellation cancellation,
      Consumer<? super Answer> done) {
    InjectedBug bug = machine.world().injectedBug();
    HarmFinder harms = bug.harms();
    NodeRequest sent = request;
    Consumer<? super Answer> client = done;
    if (request instanceof NodeRequest.Submit(SessionCommand command, long term)) {
      sent = new NodeRequest.Submit(bug.proposed(command, run.loop.raft()), term);
      client = harms == null ? done : harms.ofWrite(command.id(), done);
    } else if (request instanceof NodeRequest.Read(byte[] query, Consistency wanted, var delayed)) {
      sent = new NodeRequest.Read(query, bug.consistency(wanted), delayed);
      boolean isChecked = wanted != Consistency.STALE;
      client = harms != null && isChecked ? harms.ofRead(machine.id(), query, done) : done;
    }
    super.request(sent, timeout, cancellation, run.watched(client));
  }
}
