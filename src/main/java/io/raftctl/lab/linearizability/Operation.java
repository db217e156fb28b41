package io.raftctl.lab.linearizability;

import io.raftctl.lab.Named;

/// One operation of a client, with its answer.
///
/// @param client the client's name in the history
/// @param function the kind of operation
/// @param key of the object; empty if the history has a single object
/// @param in the argument
/// @param out the answer; [Value#ABSENT] if it is unknown
/// @param call when the client sent it; it cannot take effect before this
/// @param end when the answer came; it cannot take effect after this. [#OPEN] if the outcome is
///   unknown
/// @param result what the answer says about its effect
public record Operation(
    String client,
    Function function,
    String key,
    Value in,
    Value out,
    long call,
    long end,
    Result result) {
  /// The end of an operation that may still take effect.
  public static final long OPEN = Long.MAX_VALUE;

  /// The kinds of operations.
  public enum Function implements Named {
    GET,
    PUT,
    CAS,
    APPEND,
    INCR,
    LOCK,
    UNLOCK,
    ENQUEUE,
    DEQUEUE;
  }

  /// The effect of an operation, by its answer.
  public enum Result {
    /// It took effect and gave this answer.
    DONE,

    /// It changed nothing because of the object's state: a `cas` found another value, or a lock was
    /// held.
    REFUSED,

    /// It changed nothing, and its answer tells nothing about the object's state.
    FAILED,

    /// It may take effect at any time after its call, or never.
    UNKNOWN
  }

  public Operation {
    if (end < call) {
      throw new IllegalArgumentException("end " + end + " is before call " + call);
    }
  }

  /// The same operation without its answer, for a history that ends before it.
  public Operation open() {
    return new Operation(client, function, key, in, Value.ABSENT, call, OPEN, Result.UNKNOWN);
  }

  /// The value that the object must have had before this operation: the answer of a `get`, the
  /// value that a refused `cas` found, or the expected value of any other `cas`. [Value#ABSENT] if
  /// no answer was recorded, and for all other functions.
  public Value shownValue() {
    return switch (function) {
      case GET -> out;
      case CAS -> result == Result.REFUSED ? out : in.items().getFirst();
      case PUT, APPEND, INCR, LOCK, UNLOCK, ENQUEUE, DEQUEUE -> Value.ABSENT;
    };
  }

  @Override
  public String toString() {
    String what = function.word();
    String of = (key.isEmpty() ? "" : " " + key) + (in.isAbsent() ? "" : " " + in);
    return switch (result) {
      case DONE -> what + of + (out.isAbsent() ? "" : " -> " + out);
      case REFUSED -> what + of + " -> refused" + (out.isAbsent() ? "" : ", " + seen());
      case FAILED -> what + of + " -> nothing done";
      case UNKNOWN -> what + of + " -> ?";
    };
  }

  /// The reason of a refusal: the value that a `cas` found, or the client that held the lock.
  private String seen() {
    String seen = out.toString();
    return function == Function.CAS
        ? "found " + (seen.isEmpty() ? "nothing" : seen)
        : "held by " + (seen.isEmpty() ? "nobody" : seen);
  }
}
