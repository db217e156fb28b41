package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/// The operations of a transaction that its comparisons select.
///
/// @param succeeded whether all comparisons hold
/// @param inner the branches of the inner transactions among the operations
record Branch(boolean succeeded, List<Request.Operation> operations, List<Branch> inner) {
  private static final KeyValue ABSENT = KeyValue.deleted(Bytes.EMPTY, 0);

  /// Evaluates the comparisons, and those of the selected inner transactions, with the keys as they
  /// are before the transaction.
  static Branch of(Request.Txn txn, KeyTree pairs) {
    boolean hold = txn.compares().stream().allMatch(compare -> holds(compare, pairs));
    List<Request.Operation> operations = hold ? txn.success() : txn.failure();
    List<Branch> inner = new ArrayList<>();
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Txn nested) {
        inner.add(of(nested, pairs));
      }
    }
    return new Branch(hold, operations, inner);
  }

  /// The operations, with those of the inner branches in place of the inner transactions.
  List<Request.Operation> flat() {
    List<Request.Operation> flat = new ArrayList<>();
    Iterator<Branch> branches = inner.iterator();
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Txn) {
        flat.addAll(branches.next().flat());
      } else {
        flat.add(operation);
      }
    }
    return flat;
  }

  private static boolean holds(Request.Compare compare, KeyTree pairs) {
    Collection<KeyValue> compared = pairs.in(compare.keys());
    return compared.isEmpty()
        ? compare.target() != Request.Target.VALUE && holds(compare, ABSENT)
        : compared.stream().allMatch(pair -> holds(compare, pair));
  }

  private static boolean holds(Request.Compare compare, KeyValue pair) {
    int order =
        switch (compare.target()) {
          case VERSION -> Long.compare(pair.version(), compare.number());
          case CREATE_REVISION -> Long.compare(pair.createRevision(), compare.number());
          case MOD_REVISION -> Long.compare(pair.modRevision(), compare.number());
          case LEASE -> Long.compare(pair.lease(), compare.number());
          case VALUE -> pair.value().compareTo(compare.value());
          case KEY -> throw new AssertionError("keys are not compared");
        };
    return switch (compare.relation()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }
}
