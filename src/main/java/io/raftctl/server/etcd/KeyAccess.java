package io.raftctl.server.etcd;

import io.raftctl.security.ClientRole;
import io.raftctl.security.Permissions;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.Lease;
import io.raftctl.store.keyspace.Request;
import java.util.List;
import java.util.stream.Stream;

/// Decides which requests to the store a client may send, and which leases it may use.
final class KeyAccess {
  private KeyAccess() {}

  /// @throws io.grpc.StatusRuntimeException if the client lacks a right that the request needs
  static void check(Permissions client, Request request) {
    boolean mayWrite = client.allow(ClientRole.WRITE) || isReadOnly(request);
    if (!mayWrite || !request.usesOnly(Bytes.of(client.prefix()))) {
      throw EtcdError.PERMISSION_DENIED.toException();
    }
  }

  /// @throws io.grpc.StatusRuntimeException if the client may not use one of the keys
  static void checkKeys(Permissions client, Stream<Bytes> keys) {
    Bytes prefix = Bytes.of(client.prefix());
    if (!prefix.isEmpty() && !keys.allMatch(key -> key.startsWith(prefix))) {
      throw EtcdError.PERMISSION_DENIED.toException();
    }
  }

  /// The same answer for clients that may use some leases, and a refusal for others. A client with
  /// a prefix may use a lease if all keys of the lease begin with the prefix. Otherwise it could
  /// end the lease, or attach a key because of which other clients can no longer renew it.
  ///
  /// The leader checks the keys before each try, because other nodes may not know all of them. A
  /// key that another client attaches after the check does not count.
  static <A> LeaderCalls.LocalAnswer<A> ifPermitted(
      ReplicatedStore store, List<Long> leases, LeaderCalls.LocalAnswer<A> answer) {
    Bytes prefix = Bytes.of(CallAccess.current().prefix());
    if (prefix.isEmpty() || leases.isEmpty()) {
      return answer;
    }
    return (timeout, done, failed) ->
        store.read(
            timeout,
            keys -> {
              if (keys.leasesAreWithin(prefix, leases)) {
                answer.run(timeout, done, failed);
              } else {
                done.accept(
                    () -> {
                      throw EtcdError.PERMISSION_DENIED.toException();
                    });
              }
            },
            failed);
  }

  /// Whether a list shows a lease to a client. A client with a prefix sees only leases of its own
  /// keys. A lease without keys may be for the next key of any client.
  static boolean mayList(Permissions client, Lease lease) {
    Bytes prefix = Bytes.of(client.prefix());
    return prefix.isEmpty() || (!lease.keys().isEmpty() && lease.isWithin(prefix));
  }

  static boolean isReadOnly(Request request) {
    return request instanceof Request.Range
        || (request instanceof Request.Txn txn && txn.isReadOnly());
  }
}
