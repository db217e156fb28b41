package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientRole;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.RequestRules;
import io.raftctl.store.request.StoreException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether a request may reach the node, by its client's permissions, its size and its
/// keys. Every API passes here, so a new rule is one change in this file. Any thread may call.
///
/// [#admit] runs on any node when a request arrives. [#admitAttempt] runs before each proposal,
/// because permissions and keys may change while a write waits for a leader. The methods throw a
/// [RequestException] if the request is refused.
public final class Admission {
  private final Node node;
  private final Map<NodeId, Address> members;
  private final @Nullable KeyValueStore store;
  private final int operationsMax;
  private final int requestBytesMax;

  /// @param members the known addresses
  /// @param store null if a program is the state machine
  /// @param operationsMax etcd's limit for the comparisons, or the operations of a branch
  /// @param requestBytesMax etcd's limit for a write
  public Admission(
      Node node,
      Map<NodeId, Address> members,
      @Nullable KeyValueStore store,
      int operationsMax,
      int requestBytesMax) {
    this.node = node;
    this.members = members;
    this.store = store;
    this.operationsMax = operationsMax;
    this.requestBytesMax = requestBytesMax;
  }

  Map<NodeId, Address> members() {
    return members;
  }

  @Nullable KeyValueStore store() {
    return store;
  }

  /// Admits a command for the state machine, in text or as an encoded [Request].
  public void admit(Caller caller, byte[] command) {
    checkSize(caller, command);
    boolean isLimited = !caller.permissions().hasAllKeys();
    if (store == null && isLimited) {
      throw caller.outsideOfKeys(); // Only a program knows the keys of its commands.
    }
    boolean isTyped = store != null && RequestFormat.isRequest(command);
    // Parsing a text command costs time, so it is left out if no rule needs the keys.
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

  /// Admits a request to the store.
  ///
  /// @return the command for the log; null if the request only reads
  public byte @Nullable [] admit(Caller caller, Request request) {
    try {
      RequestRules.check(request, operationsMax);
    } catch (StoreException refusal) {
      throw new RequestException(refusal.refusal());
    }
    if (request instanceof Request.Alarm) {
      caller.permissions().require(ClientRole.OPERATE);
    } else if (!caller.permissions().allow(ClientRole.WRITE) && !request.isReadOnly()) {
      throw new RequestException(EtcdError.PERMISSION_DENIED);
    }
    checkKeys(caller, request);
    byte[] command = request.isReadOnly() ? null : RequestFormat.encode(request);
    if (command != null) {
      checkSize(caller, command);
    }
    return command;
  }

  /// Admits a request that nothing checks again with the current users: a read of this node's own
  /// state, or a request that this node sends to a peer with its own identity.
  public void requireKnownUsers(Caller caller) {
    if (!node.lifecycle().knowsUsers() && !caller.permissions().equals(Permissions.NODE)) {
      throw RequestException.notCaughtUp();
    }
  }

  /// Admits a read of the log. A client without an identity has to wait until this node has caught
  /// up, because Auth may have been enabled while the node was down.
  public void admitLogRead(Caller caller) {
    requireKnownUsers(caller);
    if (store != null && caller.permissions().needAuthOff() && !node.lifecycle().hasCaughtUp()) {
      throw RequestException.notCaughtUp();
    }
  }

  /// A new leader may not have applied the last change of the users yet.
  ///
  /// @param request null if the write is no request to the store, or was admitted a moment ago
  void admitAttempt(Caller caller, @Nullable Request request) {
    if (node.access().users().isUsed() && !caller.permissions().equals(Permissions.NODE)) {
      if (node.status().leads() && !node.hasCaughtUp()) {
        throw RequestException.notCaughtUp();
      }
      caller.checkAgain();
    }
    if (request != null) {
      checkAgainstKeys(caller, request);
    }
  }

  private void checkSize(Caller caller, byte[] command) {
    if (caller.api() != ClientApi.RAFTCTL && command.length > requestBytesMax) {
      throw new RequestException(EtcdError.REQUEST_TOO_LARGE);
    }
    if (command.length > commandBytesMax()) {
      throw new RequestException(Problem.tooLarge(commandBytesMax()));
    }
  }

  /// The largest command of any API.
  public int commandBytesMax() {
    return CommandSize.limit(requestBytesMax);
  }

  private void checkKeys(Caller caller, Request request) {
    if (request instanceof Request.Compact) {
      caller.permissions().requireRootIfUser();
    }
    // The keys of its lease decide about a revocation.
    Permissions client = caller.permissions();
    if (!client.hasAllKeys()
        && !(request instanceof Request.LeaseRevoke)
        && !request.usesOnly(client.readable(), client.writable())) {
      throw caller.outsideOfKeys();
    }
  }

  /// Checks the rules for a write that depend on the keys.
  private void checkAgainstKeys(Caller caller, Request request) {
    admitLeases(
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
          EtcdError.REQUEST_TOO_LARGE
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
  public void admitLeases(Caller caller, List<Long> leases) {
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
        throw caller.denied(
            client.isUser()
                ? client.holder() + " may not write all keys of the lease"
                : "%s may only use leases whose keys all begin with '%s'"
                    .formatted(client.holder(), client.prefix()),
            "'raftctl lease grant' makes a new lease");
      }
    }
  }
}
