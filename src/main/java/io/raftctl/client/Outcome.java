package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import org.jspecify.annotations.Nullable;

/// The outcome of a command.
public sealed interface Outcome {
  RequestId requestId();

  /// The outcome of a command that must be done.
  ///
  /// @throws ClusterException if it was not applied, or if that is unknown
  default Done orThrow() {
    // A switch over types makes Java generate a class, which would delay each command.
    if (this instanceof Done done) {
      return done;
    }
    throw new ClusterException(
        this instanceof NotApplied refused ? refused.problem() : ((Indeterminate) this).problem());
  }

  /// The command was committed and applied once, or the read was answered. If the command was sent
  /// several times, this is its first index and its first reply.
  ///
  /// @param index the command's place in the log; for a read, the index of the last entry that the
  ///   read saw
  /// @param ok false for a negative reply, such as "not found"
  /// @param reply the reply of the state machine
  record Done(RequestId requestId, long index, long term, boolean ok, String reply)
      implements Outcome {
    /// Null if the JSON is not such an answer.
    static @Nullable Done of(RequestId id, JsonObject json) {
      return json.isNumber("index") && json.isBoolean("ok") && json.isString("reply")
          ? new Done(
              id,
              json.getLong("index"),
              json.getLong("term"),
              json.getBoolean("ok"),
              json.getString("reply", ""))
          : null;
    }
  }

  /// Certainly not applied, now or later. The code of the problem names the reason, such as
  /// [ErrorCode#UNAVAILABLE].
  record NotApplied(RequestId requestId, Problem problem) implements Outcome {}

  /// Perhaps applied, now or later.
  ///
  /// @param since the argument that [ClusterClient#outcome] needs to find out
  /// @param reason what happened, in one line
  record Indeterminate(RequestId requestId, long since, String reason) implements Outcome {
    public Problem problem() {
      return new Problem(
          ErrorCode.INDETERMINATE,
          "the outcome is unknown: " + reason,
          "the request may be applied, now or later; to settle it: raftctl outcome "
              + "%s --since %d --cancel".formatted(requestId, since),
          requestId);
    }
  }

  /// The cluster's answer to the question whether a request was applied.
  sealed interface RequestStatus {
    /// Null if the JSON is not such an answer.
    static @Nullable RequestStatus of(RequestId id, JsonObject json) {
      return switch (json.getString("state", "")) {
        case "applied" -> {
          Done first = Done.of(id, json);
          yield first == null ? null : new Applied(first);
        }
        case "cancelled" -> new Cancelled(json.getLong("index"), json.getLong("term"));
        case "not-applied" -> new NotYetApplied(json.getLong("asOf"));
        case "forgotten" -> new Forgotten(json.getLong("asOf"));
        default -> null;
      };
    }

    /// It was applied, and this was its first outcome.
    record Applied(Done first) implements RequestStatus {}

    /// It was not applied and never will be. It was cancelled at this index.
    record Cancelled(long index, long term) implements RequestStatus {}

    /// It was not applied by any entry up to this index. A later one may still apply it.
    record NotYetApplied(long asOf) implements RequestStatus {}

    /// The outcome is no longer known: the session has expired, or its client has the reply
    /// already.
    record Forgotten(long asOf) implements RequestStatus {}
  }
}
