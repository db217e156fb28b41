package io.raftctl.statemachine.session;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.UserChange;
import org.jspecify.annotations.Nullable;

/// The content of a command entry.
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public sealed interface SessionCommand {
  /// The id of the request.
  RequestId id();

  /// The name of the entry's kind in lists of log entries.
  default String kind() {
    return switch (this) {
      case Plain _, Once _ -> "command";
      case Cancel _ -> "cancel";
      case ChangeAccess(_, AccessChange change) ->
          change instanceof UserChange ? "users" : "tokens";
    };
  }

  /// Runs as often as it is in the log. It comes from clients that do not use sessions.
  record Plain(RequestId id, byte[] command) implements SessionCommand {}

  /// Runs at most once, however often it is in the log.
  record Once(RequestHeader header, byte[] command) implements SessionCommand {
    @Override
    public RequestId id() {
      return header.id();
    }
  }

  /// Cancels a request that has not run, so that it never will.
  ///
  /// @param since [RequestHeader#since()] of the request, or 0 if unknown: then the answer may be
  ///   [RequestState.Forgotten]
  record Cancel(RequestId id, long since) implements SessionCommand {}

  /// Changes the tokens or the users, at most once. The state machine does not see it.
  record ChangeAccess(RequestHeader header, AccessChange change) implements SessionCommand {
    @Override
    public RequestId id() {
      return header.id();
    }
  }

  /// The command for the state machine; null if the entry concerns only sessions, tokens or users.
  default byte @Nullable [] machineCommand() {
    return switch (this) {
      case Plain plain -> plain.command();
      case Once once -> once.command();
      case Cancel _, ChangeAccess _ -> null;
    };
  }
}
