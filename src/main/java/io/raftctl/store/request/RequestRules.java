package io.raftctl.store.request;

import static io.raftctl.store.request.StoreException.require;

import io.raftctl.store.request.StoreException.Code;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Checks that need only the request itself. Each node runs them when it applies a request. For
/// requests over etcd's protocol, the server also runs them before the request enters the log.
public final class RequestRules {
  /// The most comparisons, or operations of a branch, that servers take by default, as in etcd.
  public static final int OPERATIONS_MAX = 128;

  private RequestRules() {}

  /// Checks everything but the number of operations.
  ///
  /// @throws StoreException if the request is refused
  public static void check(Request request) throws StoreException {
    check(request, Integer.MAX_VALUE);
  }

  /// @param operationsMax the most comparisons, or operations of a branch, that a transaction may
  ///   have. The limit of an inner transaction is lower by the number that the outer one has
  /// @throws StoreException if the request is refused
  public static void check(Request request, int operationsMax) throws StoreException {
    checkParts(request, operationsMax);
    if (request instanceof Request.Txn txn) {
      checkChanges(txn.success());
      checkChanges(txn.failure());
    }
  }

  private static void checkParts(Request request, int operationsMax) throws StoreException {
    switch (request) {
      case Request.Range range -> requireKey(range.keys().start());
      case Request.DeleteRange delete -> requireKey(delete.keys().start());
      case Request.Put put -> {
        requireKey(put.key());
        require(!put.ignoreValue() || put.value().isEmpty(), Code.VALUE_PROVIDED);
        require(!put.ignoreLease() || put.lease() == 0, Code.LEASE_PROVIDED);
      }
      case Request.Txn txn -> {
        int operations =
            Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
        require(operations <= operationsMax, Code.TOO_MANY_OPERATIONS);
        for (Request.Compare compare : txn.compares()) {
          requireKey(compare.keys().start());
        }
        for (Request.Operation operation : txn.success()) {
          checkParts(operation, operationsMax - operations);
        }
        for (Request.Operation operation : txn.failure()) {
          checkParts(operation, operationsMax - operations);
        }
      }
      case Request.Compact _,
          Request.LeaseGrant _,
          Request.LeaseRevoke _,
          Request.LeaseTimes _,
          Request.Settings _,
          Request.Alarm _ -> {}
    }
  }

  private static void requireKey(Bytes key) throws StoreException {
    require(!key.isEmpty(), Code.EMPTY_KEY);
  }

  /// The keys that a list of operations changes.
  private record Changes(Set<Bytes> puts, KeySet.Builder deletes) {}

  /// Checks and collects the changes of one branch, in the same order as etcd. Both branches of an
  /// inner transaction may put the same key, because only one of them runs.
  private static Changes checkChanges(List<Request.Operation> operations) throws StoreException {
    Changes all = new Changes(new TreeSet<>(), new KeySet.Builder());
    for (Request.Operation operation : operations) {
      // Etcd's check ignores a range without an end.
      if (operation instanceof Request.DeleteRange delete && !delete.keys().isUnbounded()) {
        all.deletes.add(delete.keys());
      }
    }
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Txn txn) {
        Changes success = checkChanges(txn.success());
        Changes failure = checkChanges(txn.failure());
        Set<Bytes> inner = new TreeSet<>(success.puts);
        inner.addAll(failure.puts);
        for (Bytes key : inner) {
          require(!all.deletes.contains(key) && all.puts.add(key), Code.DUPLICATE_KEY);
        }
        all.deletes.addAll(success.deletes);
        all.deletes.addAll(failure.deletes);
      }
    }
    for (Request.Operation operation : operations) {
      if (operation instanceof Request.Put put) {
        require(!all.deletes.contains(put.key()) && all.puts.add(put.key()), Code.DUPLICATE_KEY);
      }
    }
    return all;
  }
}
