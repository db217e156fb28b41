package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.READ;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.raftctl.api.EtcdError;
import io.raftctl.proto.etcd.AuthGrpc;
import io.raftctl.proto.etcd.AuthRoleGetRequest;
import io.raftctl.proto.etcd.AuthRoleGetResponse;
import io.raftctl.proto.etcd.AuthRoleGrantPermissionRequest;
import io.raftctl.proto.etcd.AuthRoleListResponse;
import io.raftctl.proto.etcd.AuthRoleRevokePermissionRequest;
import io.raftctl.proto.etcd.AuthStatusResponse;
import io.raftctl.proto.etcd.AuthUserAddRequest;
import io.raftctl.proto.etcd.AuthUserGetRequest;
import io.raftctl.proto.etcd.AuthUserGetResponse;
import io.raftctl.proto.etcd.AuthUserListResponse;
import io.raftctl.proto.etcd.AuthenticateRequest;
import io.raftctl.proto.etcd.AuthenticateResponse;
import io.raftctl.security.Passwords;
import io.raftctl.server.etcd.file.AuthRecords;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.UserService;
import io.raftctl.service.store.StoreService;
import io.raftctl.statemachine.access.KeyGrant;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.statemachine.access.UserChange.Kind;
import io.raftctl.statemachine.access.UserTable;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/// The methods for users, roles and logins.
public final class AuthMethods {
  /// The permission that etcd shows for the role root.
  private static final KeyGrant ALL_KEYS = new KeyGrant(KeyGrant.Kind.READ_WRITE, "", "00");

  private final UserService users;
  private final StoreService store;
  private final EtcdLink link;
  private final EtcdIds ids;

  public AuthMethods(UserService users, StoreService store, EtcdLink link, EtcdIds ids) {
    this.users = users;
    this.store = store;
    this.link = link;
    this.ids = ids;
  }

  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.blocking(AuthGrpc.getAuthenticateMethod(), null, this::authenticate),
        change(
            AuthGrpc.getAuthEnableMethod(),
            _ -> new UserChange(Kind.AUTH_ENABLE, "").withSecret(UserService.newLoginKey())),
        change(AuthGrpc.getAuthDisableMethod(), _ -> new UserChange(Kind.AUTH_DISABLE, "")),
        change(AuthGrpc.getUserAddMethod(), this::withHash, AuthMethods::addUser),
        change(
            AuthGrpc.getUserChangePasswordMethod(),
            this::withHash,
            it ->
                new UserChange(Kind.USER_PASSWD, it.getName())
                    .withSecret(hash(it.getHashedPassword()))),
        change(
            AuthGrpc.getUserDeleteMethod(), it -> new UserChange(Kind.USER_DELETE, it.getName())),
        change(
            AuthGrpc.getUserGrantRoleMethod(),
            it -> new UserChange(Kind.USER_GRANT_ROLE, it.getUser()).withRole(it.getRole())),
        change(
            AuthGrpc.getUserRevokeRoleMethod(),
            it -> new UserChange(Kind.USER_REVOKE_ROLE, it.getName()).withRole(it.getRole())),
        change(AuthGrpc.getRoleAddMethod(), it -> new UserChange(Kind.ROLE_ADD, it.getName())),
        change(
            AuthGrpc.getRoleDeleteMethod(), it -> new UserChange(Kind.ROLE_DELETE, it.getRole())),
        change(AuthGrpc.getRoleGrantPermissionMethod(), AuthMethods::grant),
        change(AuthGrpc.getRoleRevokePermissionMethod(), AuthMethods::revoke),
        RpcMethod.blocking(
            AuthGrpc.getAuthStatusMethod(),
            null,
            (caller, _) -> withHeader(status(users.forStatus(caller)))),
        read(
            AuthGrpc.getUserListMethod(),
            (caller, _) ->
                AuthUserListResponse.newBuilder()
                    .addAllUsers(users.forList(caller).users().keySet())
                    .build()),
        read(
            AuthGrpc.getRoleListMethod(),
            (caller, _) ->
                AuthRoleListResponse.newBuilder()
                    .addAllRoles(users.forList(caller).roles().keySet())
                    .build()),
        read(
            AuthGrpc.getUserGetMethod(),
            (caller, it) -> user(it, users.forUser(caller, it.getName()))),
        read(
            AuthGrpc.getRoleGetMethod(),
            (caller, it) -> role(it, users.forRole(caller, it.getRole()))));
  }

  private static AuthStatusResponse status(UserTable table) {
    return AuthStatusResponse.newBuilder()
        .setEnabled(table.isEnabled())
        .setAuthRevision(table.revision())
        .build();
  }

  private AuthenticateResponse authenticate(Caller caller, AuthenticateRequest request)
      throws InterruptedException {
    String token = users.logIn(caller, request.getName(), request.getPassword());
    return withHeader(AuthenticateResponse.newBuilder().setToken(token).build());
  }

  private static UserChange addUser(AuthUserAddRequest request) {
    return new UserChange(Kind.USER_ADD, request.getName())
        .withSecret(
            request.getOptions().getNoPassword()
                ? UserTable.User.NO_PASSWORD
                : hash(request.getHashedPassword()));
  }

  /// @param encoded a hash in Base64; empty for a password that never matches, as in etcd
  private static String hash(String encoded) {
    String hash = new String(Base64.getDecoder().decode(encoded), ISO_8859_1);
    if (!hash.isEmpty() && !Passwords.isHash(hash)) {
      throw new IllegalArgumentException("hashedPassword must be a hash of bcrypt in Base64");
    }
    return hash;
  }

  /// Replaces the password of a request by its hash, so that the password stays on this node.
  @SuppressWarnings("unchecked") // A builder creates messages of the same type.
  private <Q extends Message> CompletableFuture<Q> withHash(Caller caller, Q request) {
    var plain = request.getDescriptorForType().findFieldByName("password");
    var hashed = request.getDescriptorForType().findFieldByName("hashedPassword");
    String password = (String) request.getField(plain);
    if (password.isEmpty()) {
      return completedFuture(request);
    }
    return users
        .hash(caller, password)
        .thenApply(hash -> Base64.getEncoder().encodeToString(hash.getBytes(ISO_8859_1)))
        .thenApply(
            hash -> (Q) request.toBuilder().clearField(plain).setField(hashed, hash).build());
  }

  private static UserChange grant(AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw new RequestException(EtcdError.PERMISSION_NOT_GIVEN);
    }
    KeyGrant keys = AuthRecords.grant(request.getPerm());
    return new UserChange(Kind.ROLE_GRANT_PERMISSION, request.getName()).withKeys(keys);
  }

  private static UserChange revoke(AuthRoleRevokePermissionRequest request) {
    KeyGrant keys =
        KeyGrant.of(
            KeyGrant.Kind.READ,
            request.getKey().toByteArray(),
            request.getRangeEnd().toByteArray());
    return new UserChange(Kind.ROLE_REVOKE_PERMISSION, request.getRole()).withKeys(keys);
  }

  private static AuthUserGetResponse user(AuthUserGetRequest request, UserTable table) {
    UserTable.User user = table.users().get(request.getName());
    if (user == null) {
      throw new RequestException(EtcdError.USER_NOT_FOUND);
    }
    return AuthUserGetResponse.newBuilder().addAllRoles(user.roles()).build();
  }

  private static AuthRoleGetResponse role(AuthRoleGetRequest request, UserTable table) {
    List<KeyGrant> grants = table.roles().get(request.getRole());
    if (grants == null) {
      throw new RequestException(EtcdError.ROLE_NOT_FOUND);
    }
    List<KeyGrant> shown = request.getRole().equals(UserTable.ROOT) ? List.of(ALL_KEYS) : grants;
    return AuthRoleGetResponse.newBuilder()
        .addAllPerm(shown.stream().map(AuthRecords::permission).toList())
        .build();
  }

  private <Q, A extends Message> RpcMethod<Q, A> read(
      MethodDescriptor<Q, A> method, RpcMethod.Steps<Q, A> steps) {
    return RpcMethod.blocking(
        method, READ, (caller, request) -> withHeader(steps.answer(caller, request)));
  }

  private <Q, A extends Message> RpcMethod<Q, A> change(
      MethodDescriptor<Q, A> method, Function<Q, UserChange> decode) {
    return change(method, (_, request) -> completedFuture(request), decode);
  }

  /// @param prepare makes the request that is decoded, and that travels to the leader
  private <Q, A extends Message> RpcMethod<Q, A> change(
      MethodDescriptor<Q, A> method,
      BiFunction<Caller, Q, CompletableFuture<Q>> prepare,
      Function<Q, UserChange> decode) {
    A empty =
        Objects.requireNonNull(
            ((PrototypeMarshaller<A>) method.getResponseMarshaller()).getMessagePrototype());
    return RpcMethod.<Q, A>unary(
        method,
        READ,
        (caller, sent) ->
            prepare
                .apply(caller, sent)
                .thenCompose(request ->
                    users.change(
                        caller,
                        () -> decode.apply(request),
                        () -> empty,
                        to -> link.send(to, method, request)))
                .thenApply(this::withHeader));
  }

  private <A extends Message> A withHeader(A reply) {
    return ids.withHeader(reply, store.localKeys().revision());
  }
}
