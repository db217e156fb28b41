package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.fault.Harm;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.Rules;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.storage.LogStore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An artificial bug in the nodes: a [MissingRule], or a bug that a test expects the simulator to
/// find.
public interface InjectedBug {
  InjectedBug NONE = new InjectedBug() {};

  /// The bug of nodes that lack a rule.
  ///
  /// @param listener gets the first harm of each world
  static InjectedBug without(Rule rule, Consumer<Harm> listener) {
    return new InjectedBug() {
      @Override
      public InjectedBug in(World world) {
        return new MissingRule(rule, world, new HarmFinder(rule, world, listener));
      }
    };
  }

  /// This bug in a new world. A bug that has a state returns a new object.
  default InjectedBug in(World world) {
    return this;
  }

  /// The checks that replace those of Raft's properties; null if these hold.
  default @Nullable HarmFinder harms() {
    return null;
  }

  default Rules rules(NodeId node) {
    return Rules.ALL;
  }

  /// The term and the vote with which a node starts.
  default HardState recovered(HardState stored) {
    return stored;
  }

  default LogStore store(LogStore store) {
    return store;
  }

  /// A message as it leaves its node; null if it is not sent.
  default @Nullable Message sent(Message message) {
    return message;
  }

  /// A message as its running receiver reads it.
  default Message received(Message message) {
    return message;
  }

  /// The incarnation of a new directory.
  default long incarnation(long drawn) {
    return drawn;
  }

  /// The consistency with which a node answers a read.
  default Consistency consistency(Consistency wanted) {
    return wanted;
  }

  /// Whether a node notices that a client has cancelled its request.
  default boolean noticesCancellation() {
    return true;
  }

  /// A command as the node writes it to its log.
  ///
  /// @param raft the core of the node
  default SessionCommand proposed(SessionCommand command, Raft raft) {
    return command;
  }
}
