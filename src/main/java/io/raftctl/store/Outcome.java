package io.raftctl.store;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.statemachine.Values;
import io.raftctl.store.StoreCommand.Incr;
import io.raftctl.store.StoreCommand.Keys;
import io.raftctl.store.StoreCommand.NotUnderstood;
import io.raftctl.store.StoreCommand.Operation;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.StoreException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effect of a command on a key space. Computing it changes nothing, so another thread may do
/// that while the loop applies nothing else. It may read values from the disk.
///
/// @param next the key space after the command; the same one if the command has changed nothing
/// @param reply it refers to no value outside the heap
/// @param added the large values that the command has put into `next`
record Outcome(KeySpace next, Reply reply, List<LargeValue> added) {
  static final Reply NOT_FOUND = Reply.no(KeyValueStore.MISSING);
  private static final Reply OK = Reply.ok("OK");

  /// The largest result of a request in the log, by [Result#bytes]. Each node may store it in a
  /// session between two heartbeats. The limit is part of the replicated state machine.
  private static final long RESULT_BYTES_MAX = 10 << 20;

  /// Spreads the ids of leases. It is part of the replicated state machine too.
  private static final long LEASE_ID_FACTOR = 0x9e3779b97f4a7c15L;

  static Outcome of(byte[] command, KeySpace space, Values values) {
    if (space.hasRevisions() && RequestFormat.isRequest(command)) {
      return ofRequest(command, space, values, true);
    }
    return switch (StoreCommand.parse(command)) {
      case Operation(Request.Operation request) -> {
        KeySpace.Applied applied = space.applyText(request, values);
        yield new Outcome(applied.next(), textReply(applied.result()), applied.added());
      }
      case Incr incr -> ofIncrement(incr, space, values);
      case Keys(Bytes prefix) ->
          unchanged(space, Reply.ok(String.join("", LongReplies.keys(space, prefix))));
      case NotUnderstood no -> unchanged(space, notUnderstood(no.why()));
    };
  }

  private static Outcome ofRequest(
      byte[] command, KeySpace space, Values values, boolean hasReply) {
    try {
      KeySpace.Applied applied = space.apply(RequestFormat.decode(command), values);
      Result result = applied.result();
      long bytes = result.bytes();
      StoreException.require(bytes <= RESULT_BYTES_MAX, StoreException.Code.RESULT_TOO_LARGE);
      if (!hasReply) {
        return new Outcome(applied.next(), KeyValueStore.DROPPED, applied.added());
      }
      Result loaded = bytes > 0 && result.largeBytes() > 0 ? result.loaded() : result;
      return new Outcome(applied.next(), loaded.reply(), applied.added());
    } catch (StoreException e) {
      return unchanged(space, e.reply());
    } catch (IOException e) {
      return unchanged(space, notUnderstood("the request cannot be read"));
    }
  }

  /// The effect of a command for which [#of] has met a corrupt value; null if it depends on that
  /// value.
  static @Nullable Outcome withoutReply(byte[] command, KeySpace space, Values values) {
    try {
      return space.hasRevisions() && RequestFormat.isRequest(command)
          ? ofRequest(command, space, values, false)
          : null;
    } catch (UnreadableValueException e) {
      return null;
    }
  }

  private static Reply textReply(Result result) {
    return switch (result) {
      case Result.Range get ->
          get.pairs().isEmpty() ? NOT_FOUND : Reply.ok(get.pairs().getFirst().value().text());
      case Result.DeleteRange del when del.deleted() == 0 -> NOT_FOUND;
      case Result.Txn cas when !cas.succeeded() ->
          Reply.no(textReply(cas.results().getFirst()).text());
      default -> OK;
    };
  }

  private static Outcome ofIncrement(Incr incr, KeySpace space, Values values) {
    if (incr.ttlSeconds() > 0 && !space.hasExpiringCounters()) {
      return unchanged(space, notUnderstood(Incr.USAGE));
    }
    KeyValue pair = space.get(incr.key());
    String value = pair == null ? "0" : pair.value().text();
    Long number = StoreCommand.number(value);
    if (number == null) {
      return unchanged(space, Reply.no("not a number: " + incr.key() + " holds '" + value + "'"));
    }
    try {
      String sum = Long.toString(Math.addExact(number, incr.by()));
      boolean needsLease = pair == null && incr.ttlSeconds() > 0;
      long lease = needsLease ? unusedLeaseId(space) : keptLease(pair, space);
      KeySpace before = needsLease ? space.withLease(lease, incr.ttlSeconds()) : space;
      KeySpace.Applied applied =
          before.applyText(
              new Request.Put(incr.key(), Bytes.of(sum), lease, false, false, false), values);
      return new Outcome(applied.next(), Reply.ok(sum), applied.added());
    } catch (ArithmeticException e) {
      String reason = "too large: " + number + " and " + incr.by() + " need more than 64 bits";
      return unchanged(space, Reply.no(reason));
    }
  }

  private static long keptLease(@Nullable KeyValue pair, KeySpace space) {
    return pair != null && space.hasExpiringCounters() ? pair.lease() : 0;
  }

  /// All nodes choose the same id. It differs for each revision, so that a new lease never gets the
  /// timer of an earlier one.
  private static long unusedLeaseId(KeySpace space) {
    long id = space.revision();
    do {
      id = (id * LEASE_ID_FACTOR + 1) & Long.MAX_VALUE;
    } while (id == 0 || space.leases().containsKey(id));
    return id;
  }

  private static Outcome unchanged(KeySpace space, Reply reply) {
    return new Outcome(space, reply, List.of());
  }

  static Reply notUnderstood(String why) {
    return Reply.no("not understood: " + why);
  }
}
