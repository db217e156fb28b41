package io.raftctl.lab.simulation.world;

import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.Message;
import io.raftctl.raft.Raft;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/// Bugs that tests inject, to check that the simulator finds them.
public final class Bugs {
  /// Every voter votes for everybody.
  public static final InjectedBug EVERY_VOTE_IS_GRANTED = votes(true);

  /// No node is ever elected.
  public static final InjectedBug NO_VOTE_IS_GRANTED = votes(false);

  /// A follower acknowledges an entry that it does not have.
  public static final InjectedBug MORE_IS_ACCEPTED_THAN_IS_SYNCED =
      onMessages(message ->
          message instanceof Message.AppendAccepted accepted
              ? new Message.AppendAccepted(
                  accepted.from(),
                  accepted.to(),
                  accepted.term(),
                  accepted.matchIndex() + 1,
                  accepted.heldIndex() + 1,
                  accepted.counts())
              : message);

  /// A repeated request runs again.
  public static final InjectedBug SESSIONS_REMEMBER_NOTHING =
      onCommands((once, _) -> new SessionCommand.Plain(once.id(), once.command()));

  /// A disk reports syncs without doing them.
  public static final InjectedBug SYNCS_HAVE_NO_EFFECT = onSyncs(() -> {});

  /// The log syncs a file that it has closed.
  public static final InjectedBug CLOSED_FILE_IS_SYNCED =
      onSyncs(() -> {
        throw StorageException.failed(new IOException("the log: is closed"));
      });

  /// A node answers every read from its own state.
  public static final InjectedBug EVERY_READ_IS_STALE =
      new InjectedBug() {
        @Override
        public Consistency consistency(Consistency wanted) {
          return Consistency.STALE;
        }
      };

  /// A node goes on with a write that its client has cancelled.
  public static final InjectedBug CANCELLATIONS_ARE_IGNORED =
      new InjectedBug() {
        @Override
        public boolean noticesCancellation() {
          return false;
        }
      };

  private Bugs() {}

  /// @param action replaces each sync of the log
  private static InjectedBug onSyncs(Runnable action) {
    return new InjectedBug() {
      @Override
      public LogStore store(LogStore store) {
        return (LogStore)
            Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("sync")) {
                    action.run();
                    return null;
                  }
                  return invoke(store, method, arguments);
                });
      }
    };
  }

  private static Object invoke(LogStore store, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(store, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static InjectedBug votes(boolean granted) {
    return onMessages(message ->
        message instanceof Message.VoteReply vote
            ? new Message.VoteReply(
                vote.from(), vote.to(), vote.term(), granted, vote.incarnation(), vote.run())
            : message);
  }

  /// @param change applied to each sent message
  public static InjectedBug onMessages(UnaryOperator<Message> change) {
    return new InjectedBug() {
      @Override
      public Message sent(Message message) {
        return change.apply(message);
      }
    };
  }

  /// @param change applied to each command of a session, with the commit index of the proposing
  ///   node
  public static InjectedBug onCommands(
      BiFunction<SessionCommand.Once, Long, SessionCommand> change) {
    return new InjectedBug() {
      @Override
      public SessionCommand proposed(SessionCommand command, Raft raft) {
        return command instanceof SessionCommand.Once once
            ? change.apply(once, raft.commitIndex())
            : command;
      }
    };
  }
}
