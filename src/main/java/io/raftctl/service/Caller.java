package io.raftctl.service;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.RequestId;
import io.raftctl.node.Cancellation;
import io.raftctl.node.ForwardTag;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.store.request.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The client of a request, with the choices that every API lets it make.
///
/// @param permissions the permissions at the arrival of the request
/// @param permissionCheck gives the permissions at a later time
/// @param writeId the id that the client has given to its write, or null. Writes with the same id
///   are applied once, and get the same reply
/// @param tag the tag of a forwarded write, or null
/// @param memory the part of the node's budget that the request may use
/// @param cancellation whether the client has given up
public record Caller(
    ClientApi api,
    Permissions permissions,
    PermissionCheck permissionCheck,
    RequestLog log,
    @Nullable RequestId writeId,
    @Nullable ForwardTag tag,
    Duration timeout,
    RequestMemory memory,
    Cancellation cancellation) {
  /// The node itself.
  public static final Caller NODE = new Caller(ClientApi.HTTP, Permissions.NODE);

  /// A caller whose permissions never change.
  public Caller(ClientApi api, Permissions permissions) {
    this(api, permissions, _ -> permissions);
  }

  Caller(ClientApi api, Permissions permissions, PermissionCheck permissionCheck) {
    this(
        api,
        permissions,
        permissionCheck,
        RequestLog.NONE,
        null,
        null,
        api.timeout(),
        RequestMemory.UNLIMITED,
        Cancellation.NEVER);
  }

  public Caller withLog(RequestLog named) {
    return new Caller(
        api, permissions, permissionCheck, named, writeId, tag, timeout, memory, cancellation);
  }

  public Caller withMemory(RequestMemory limited) {
    return new Caller(
        api, permissions, permissionCheck, log, writeId, tag, timeout, limited, cancellation);
  }

  public Caller withCancellation(Cancellation ofClient) {
    return new Caller(
        api, permissions, permissionCheck, log, writeId, tag, timeout, memory, ofClient);
  }

  /// A request calls this before it takes effect or shows keys, because its keys were compared with
  /// the permissions at its arrival.
  ///
  /// @throws RequestException if the client has other permissions now
  public void checkAgain() {
    if (!permissionCheck.permissions(PermissionCheck.Use.RUNNING).equals(permissions)) {
      throw new RequestException(EtcdError.OLD_PERMISSIONS);
    }
  }

  /// This caller with its current permissions, for the next step of a stream or a long request.
  ///
  /// @throws RequestException if the client may no longer send the request
  public Caller current() {
    return with(api, permissionCheck.permissions(PermissionCheck.Use.RUNNING), permissionCheck);
  }

  public void requireRead(KeyRange keys) {
    if (!permissions.readable().covers(keys)) {
      throw outsideOfKeys();
    }
  }

  /// For a request whose answer may contain any key or command of the cluster.
  void requireAllKeys() {
    if (permissions.isUser()) {
      requireRead(KeyRange.ALL);
    } else if (!permissions.readable().isAll()) {
      throw new RequestException(
          ErrorCode.DENIED, limit() + ", and this shows all keys", "use a token without --prefix");
    }
  }

  RequestException outsideOfKeys() {
    return permissions.isUser()
        ? denied(
            permissions.holder() + " lacks the permission for these keys",
            "'etcdctl role grant-permission' gives it to a role of the user")
        : denied(limit(), "'raftctl token create' makes tokens for other keys");
  }

  private String limit() {
    return permissions.holder()
        + " may only use keys that begin with '"
        + permissions.prefix()
        + "'";
  }

  /// Clients of etcd recognize the refusal by its text, so only raftctl's own get the reason.
  RequestException denied(String message, String hint) {
    return api == ClientApi.RAFTCTL
        ? new RequestException(ErrorCode.DENIED, message, hint)
        : new RequestException(EtcdError.PERMISSION_DENIED);
  }

  /// Runs the next step of a stream or a long request with the [#current] permissions. The step is
  /// repeated if it was refused because they changed meanwhile.
  public <A> CompletableFuture<A> step(Function<Caller, CompletableFuture<A>> step) {
    try {
      return step.apply(current())
          .exceptionallyCompose(failure ->
              RequestException.unwrap(failure) instanceof RequestException problem
                      && problem.refusal() == EtcdError.OLD_PERMISSIONS
                  ? step(step)
                  : CompletableFuture.failedFuture(failure));
    } catch (RequestException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  public Caller withWriteId(@Nullable RequestId id) {
    return new Caller(
        api, permissions, permissionCheck, log, id, tag, timeout, memory, cancellation);
  }

  public Caller withTag(@Nullable ForwardTag given) {
    return new Caller(
        api, permissions, permissionCheck, log, writeId, given, timeout, memory, cancellation);
  }

  public Caller withTimeout(Duration limit) {
    return new Caller(
        api, permissions, permissionCheck, log, writeId, tag, limit, memory, cancellation);
  }

  /// This caller as a node that passes on the request of another client.
  ///
  /// @param prefix the prefix of that client's keys. A caller with limited keys keeps its own
  public Caller passingOn(String prefix) {
    UnaryOperator<Permissions> limit = all -> all.hasAllKeys() ? all.within(prefix) : all;
    return with(
        ClientApi.FORWARDED,
        limit.apply(permissions),
        use -> limit.apply(permissionCheck.permissions(use)));
  }

  private Caller with(ClientApi way, Permissions granted, PermissionCheck later) {
    return new Caller(way, granted, later, log, writeId, tag, timeout, memory, cancellation);
  }
}
