package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.Refusal;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.security.ClientRole;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeySet;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.RequestRules;
import io.raftctl.store.request.StoreException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether a request may reach the node: by the client's permissions, by its size, and by
/// the room in the store. Every entrance passes here, so a new rule is one change in this file. Any
/// thread may call.
///
/// The methods throw a [RequestException] if the request is refused.
///
/// @param members the known addresses
/// @param store null if a program is the state machine
/// @param operationsMax etcd's limit for the comparisons, or the operations of a branch
/// @param requestBytesMax etcd's limit for a write
public record Admission(
    Node node,
    Map<NodeId, Address> members,
    @Nullable KeyValueStore store,
    int operationsMax,
    int requestBytesMax) {
  /// Checks a command for the state machine, in text or as an encoded [Request].
  void checkCommand(Caller caller, byte[] command) {
    checkSize(caller, command);
    boolean isLimited = !caller.permissions().hasAllKeys();
    if (store == null && isLimited) {
      throw outsideOfKeys(caller); // Only a program knows the keys of its commands.
    }
    boolean isTyped = store != null && RequestFormat.isRequest(command);
    Request request = isTyped || isLimited ? KeyValueStore.requestOf(command) : null;
    if (request instanceof Request.Settings || request instanceof Request.Alarm) {
      throw RequestException.invalid("only a leader writes the settings of the store");
    }
    if (request != null) {
      checkKeys(caller, request);
      if (isTyped) {
        checkAgainstKeys(caller, request);
      }
    }
  }

  /// Checks the rules that need only the request, so that any node can refuse it.
  public void checkRequest(Caller caller, Request request) {
    try {
      RequestRules.check(request, operationsMax);
    } catch (StoreException refusal) {
      throw new RequestException(refusal.refusal());
    }
    if (request instanceof Request.Alarm) {
      AccessControl.requireRole(caller.permissions(), ClientRole.OPERATE);
      if (node.status().members().formats() < FormatVersion.RELEASE_0_4) {
        throw new RequestException(
            Refusal.NOT_CAPABLE.problem("alarms need release 0.4.0 on all nodes; upgrade them"));
      }
    } else if (!caller.permissions().allow(ClientRole.WRITE) && !isReadOnly(request)) {
      throw new RequestException(Refusal.PERMISSION_DENIED);
    }
    checkKeys(caller, request);
  }

  public void checkSize(Caller caller, byte[] command) {
    if (caller.entrance() != Entrance.RAFTCTL && command.length > requestBytesMax) {
      throw new RequestException(Refusal.REQUEST_TOO_LARGE);
    }
    if (command.length > commandBytesMax()) {
      throw new RequestException(Problem.tooLarge(commandBytesMax()));
    }
  }

  /// The largest command of any entrance.
  public int commandBytesMax() {
    return Math.max(requestBytesMax, CommandSize.DEFAULT_BYTES_MAX);
  }

  private static void checkKeys(Caller caller, Request request) {
    // The keys of its lease decide about a revocation.
    Permissions client = caller.permissions();
    if (!client.hasAllKeys()
        && !(request instanceof Request.LeaseRevoke)
        && !request.usesOnly(client.readable(), client.writable())) {
      throw outsideOfKeys(caller);
    }
  }

  public static boolean isReadOnly(Request request) {
    return request instanceof Request.Range
        || (request instanceof Request.Txn txn && txn.isReadOnly());
  }

  /// Checks the rules for a write that depend on the keys. They are checked before each attempt.
  void checkAgainstKeys(Caller caller, Request request) {
    checkLeases(
        caller,
        request instanceof Request.LeaseRevoke(long id) ? List.of(id) : request.attachedLeases());
    KeySpace keys = store == null ? null : store.keySpace();
    long count = keys == null ? 0 : keys.keysAtOnce(request);
    if (count > KeySpace.KEYS_AT_ONCE_MAX) {
      // Each node would have to collect them between two heartbeats.
      int max = KeySpace.KEYS_AT_ONCE_MAX;
      String hint = "use several requests";
      String detail = "it affects %d keys, and the limit is %d; %s".formatted(count, max, hint);
      throw new RequestException(
          Refusal.REQUEST_TOO_LARGE
              .problem(detail)
              .explainedAs(
                  ErrorCode.INVALID, "the request concerns more than " + max + " keys", hint));
    }
  }

  /// A client may use a lease if it may write all keys of the lease. Otherwise it could end the
  /// lease, or attach a key because of which other clients can no longer renew it.
  ///
  /// Only a leader that has caught up knows all keys of a lease. A key that another client attaches
  /// after this check does not count.
  public void checkLeases(Caller caller, List<Long> leases) {
    Permissions client = caller.permissions();
    if (store == null || leases.isEmpty() || client.writable().isAll()) {
      return;
    }
    NodeStatus now = node.status();
    if (!now.leads()) {
      throw RequestException.notLeader(now.leader(), members);
    }
    if (!node.hasCaughtUp()) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "this leader may lack the latest entries, so it may not know all keys of the lease",
          "try again");
    }
    KeySpace keys = store.keySpace();
    for (long id : leases) {
      Lease lease = keys == null ? null : keys.leases().get(id);
      if (lease != null && !client.writable().covers(lease.keys())) {
        throw denied(
            caller,
            client.isUser()
                ? client.holder() + " may not write all keys of the lease"
                : "%s may only use leases whose keys all begin with '%s'"
                    .formatted(client.holder(), client.prefix()),
            "'raftctl lease grant' makes a new lease");
      }
    }
  }

  /// Checks at the last moment that the client of a write still has its permissions. A new leader
  /// may not have applied the last change of the users yet.
  void checkUser(Caller caller) {
    if (node.access().users().isUsed() && !caller.permissions().equals(Permissions.NODE)) {
      if (node.status().leads() && !node.hasCaughtUp()) {
        throw RequestException.notCaughtUp();
      }
      caller.checkAgain();
    }
  }

  /// Whether a list shows a lease to a client. A client with limited keys sees only leases of the
  /// keys that it may read. A lease without keys may be for the next key of any client.
  public static boolean mayList(Caller caller, Lease lease) {
    KeySet readable = caller.permissions().readable();
    return readable.isAll() || (!lease.keys().isEmpty() && readable.covers(lease.keys()));
  }

  public static boolean mayRead(Caller caller, KeyRange keys) {
    return caller.permissions().readable().covers(keys);
  }

  public static void checkRead(Caller caller, KeyRange keys) {
    if (!mayRead(caller, keys)) {
      throw outsideOfKeys(caller);
    }
  }

  /// Checks a request whose answer may contain any key or command of the cluster.
  public static void checkAllKeys(Caller caller) {
    Permissions client = caller.permissions();
    if (client.isUser()) {
      checkRead(caller, KeyRange.ALL);
    } else if (!client.readable().isAll()) {
      throw new RequestException(
          ErrorCode.DENIED,
          "%s may only use keys that begin with '%s', and this shows all keys"
              .formatted(client.holder(), client.prefix()),
          "use a token without --prefix");
    }
  }

  /// Checks a request that etcd answers only for root, and that other clients may send as readers.
  public static void checkRootIfUser(Caller caller) {
    if (caller.permissions().isUser()) {
      AccessControl.requireRole(caller.permissions(), ClientRole.OPERATE);
    }
  }

  /// Checks a stream, or a request that needs the leader. As in etcd, a learner refuses those.
  public void checkVoter(Caller caller) {
    NodeStatus now = node.status();
    if (caller.entrance() == Entrance.ETCD && now.members().staysLearner(now.id())) {
      throw new RequestException(Refusal.NOT_FOR_LEARNERS);
    }
  }

  /// Whether this node leads and the quota has no room for a command. Other nodes do not decide
  /// this, because their keys may be out of date.
  boolean lacksQuota(byte[] command) {
    return store != null && !store.hasRoomFor(command) && node.status().leads();
  }

  /// Whether this node leads, an operator has raised an alarm, and the command needs room.
  boolean alarmRefuses(byte[] command) {
    if (store == null) {
      return false;
    }
    KeySpace keys = store.keySpace();
    return keys != null
        && !keys.alarms().isEmpty()
        && node.status().leads()
        && !store.frees(command);
  }

  /// Like [#lacksQuota], for a command that is refused then. The quota may count as used from now
  /// on. In that case the result is false, because the node itself refuses the command and raises
  /// its alarm.
  boolean exceedsQuota(byte[] command) {
    return store != null
        && lacksQuota(command)
        && store.exceedsQuota(command)
        && store.quotaPermille() < 1000;
  }

  /// Clients of etcd recognize the refusal by its text, so only raftctl's own get the reason.
  private static RequestException denied(Caller caller, String message, String hint) {
    return caller.entrance() == Entrance.RAFTCTL
        ? new RequestException(ErrorCode.DENIED, message, hint)
        : new RequestException(Refusal.PERMISSION_DENIED);
  }

  private static RequestException outsideOfKeys(Caller caller) {
    Permissions client = caller.permissions();
    if (client.isUser()) {
      return denied(
          caller,
          client.holder() + " lacks the permission for these keys",
          "'etcdctl role grant-permission' gives it to a role of the user");
    }
    return denied(
        caller,
        "%s may only use keys that begin with '%s'".formatted(client.holder(), client.prefix()),
        "'raftctl token create' makes tokens for other keys");
  }
}
