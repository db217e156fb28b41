package io.raftctl.service;

import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.NodeCounters;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionCommand;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers requests in place of the node until the node has started. The ports are bound before the
/// data directory is opened, so requests may arrive earlier.
public final class NodeGate implements Node {
  private static final Answer STARTING = new Answer.Unavailable("the node is starting");

  private final NodeId id;
  private final AccessTable copy;
  private final NodeCounters none = new NodeCounters();
  private volatile @Nullable Node node;

  /// @param copy the tokens and users that the node knew before its start
  public NodeGate(NodeId id, AccessTable copy) {
    this.id = id;
    this.copy = copy;
  }

  public void open(Node started) {
    node = started;
  }

  private void ifStarted(Consumer<Node> request, Consumer<? super Answer> refused) {
    Node there = node;
    if (there == null) {
      refused.accept(STARTING);
    } else {
      request.accept(there);
    }
  }

  @Override
  public void submit(SessionCommand command, Duration timeout, Consumer<? super Answer> done) {
    ifStarted(there -> there.submit(command, timeout, done), done);
  }

  @Override
  public void ask(RequestId id, long since, Duration timeout, Consumer<? super Answer> done) {
    ifStarted(there -> there.ask(id, since, timeout, done), done);
  }

  @Override
  public void read(
      byte[] command,
      Consistency consistency,
      Duration timeout,
      Runnable delayed,
      Consumer<? super Answer> done) {
    ifStarted(there -> there.read(command, consistency, timeout, delayed, done), done);
  }

  @Override
  public void transfer(@Nullable NodeId target, Duration timeout, Consumer<? super Answer> done) {
    ifStarted(there -> there.transfer(target, timeout, done), done);
  }

  @Override
  public void change(
      Configuration before,
      MembershipChange change,
      Duration timeout,
      Consumer<? super Answer> done) {
    ifStarted(there -> there.change(before, change, timeout, done), done);
  }

  @Override
  public void state(
      Duration timeout, Consumer<? super AppliedState> done, Consumer<? super Answer> failed) {
    ifStarted(there -> there.state(timeout, done, failed), failed);
  }

  @Override
  public void receive(Input.Received message) {
    Node there = node;
    if (there != null) {
      there.receive(message);
    }
  }

  @Override
  public NodeStatus status() {
    Node there = node;
    return there == null ? NodeStatus.starting(id) : there.status();
  }

  @Override
  public NodeClock clock() {
    Node there = node;
    return there == null ? NodeClock.SYSTEM : there.clock();
  }

  @Override
  public @Nullable String halted() {
    Node there = node;
    return there == null ? null : there.halted();
  }

  @Override
  public NodeCounters counters() {
    Node there = node;
    return there == null ? none : there.counters();
  }

  @Override
  public List<Entry> committed(long from) {
    Node there = node;
    return there == null ? List.of() : there.committed(from);
  }

  @Override
  public @Nullable Boolean applied(long index) {
    Node there = node;
    return there == null ? null : there.applied(index);
  }

  @Override
  public AccessTable access() {
    Node there = node;
    if (there == null) {
      return copy;
    }
    return there.hasCaughtUpOnce() ? there.access() : there.access().orNewer(copy);
  }

  @Override
  public boolean hasCaughtUp() {
    Node there = node;
    return there != null && there.hasCaughtUp();
  }

  @Override
  public boolean hasCaughtUpOnce() {
    Node there = node;
    return there != null && there.hasCaughtUpOnce();
  }

  @Override
  public void close() {
    Node there = node;
    if (there != null) {
      there.close();
    }
  }
}
