package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.AuthDisableRequest;
import io.raftctl.proto.etcd.AuthEnableRequest;
import io.raftctl.proto.etcd.AuthGrpc;
import io.raftctl.proto.etcd.AuthRoleAddRequest;
import io.raftctl.proto.etcd.AuthRoleDeleteRequest;
import io.raftctl.proto.etcd.AuthRoleGetRequest;
import io.raftctl.proto.etcd.AuthRoleGrantPermissionRequest;
import io.raftctl.proto.etcd.AuthRoleListRequest;
import io.raftctl.proto.etcd.AuthRoleRevokePermissionRequest;
import io.raftctl.proto.etcd.AuthStatusRequest;
import io.raftctl.proto.etcd.AuthUserAddRequest;
import io.raftctl.proto.etcd.AuthUserChangePasswordRequest;
import io.raftctl.proto.etcd.AuthUserDeleteRequest;
import io.raftctl.proto.etcd.AuthUserGetRequest;
import io.raftctl.proto.etcd.AuthUserGrantRoleRequest;
import io.raftctl.proto.etcd.AuthUserListRequest;
import io.raftctl.proto.etcd.AuthUserRevokeRoleRequest;
import io.raftctl.proto.etcd.AuthenticateRequest;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.Permission;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.testing.Depth;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Programs;
import io.raftctl.testing.Slow;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same requests for users, roles and keys to etcd 3.5 and to three nodes of raftctl, as
/// root, as other users and without a user, while Auth goes on and off.
@Slow
class AuthComparisonTest {
  private static final long SEED =
      Long.getLong("raftctl.seed", Depth.IS_FULL ? ThreadLocalRandom.current().nextLong() : 1);
  private static final List<String> USERS = List.of("root", "ann", "ann", "bob", "bob", "");
  private static final List<String> ROLES = List.of("root", "r1", "r1", "r1", "r2", "r2", "r2", "");
  private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

  private final Random random = new Random(SEED);
  private final RandomCalls calls = new RandomCalls(random);

  /// The one range that permissions have for each key. Among several ranges with the same first
  /// key, etcd replaces only the first one, and adds the others a second time.
  private final Map<ByteString, ByteString> ends = new HashMap<>();

  /// A server with the tokens that it has issued, and its errors at logins, by user.
  private record Server(
      List<? extends Channel> nodes, Map<String, String> tokens, Map<String, String> refusals) {}

  @Test
  @LongRun
  void answersAreThoseOfEtcd(@TempDir Path folder) throws Exception {
    try (Etcd etcd = Etcd.start(folder, Programs.of("etcd-3.5", "etcd"));
        ThreeNodes nodes = new ThreeNodes(folder)) {
      ManagedChannel toEtcd = nodes.connect(Address.parse(etcd.endpoint()));
      try {
        compare(
            new Server(nodes.channels(), new HashMap<>(), new HashMap<>()),
            new Server(List.of(toEtcd), new HashMap<>(), new HashMap<>()));
      } finally {
        toEtcd.shutdownNow();
      }
    }
  }

  private void compare(Server ours, Server theirs) {
    List<Message> first =
        List.of(
            AuthUserAddRequest.newBuilder().setName("root").setPassword("root").build(),
            AuthEnableRequest.getDefaultInstance(),
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build(),
            AuthEnableRequest.getDefaultInstance());
    int allowed = 0;
    int denied = 0;
    for (int call = 0; call < Depth.count(1000, 1500); call++) {
      boolean isOfAuth = call < first.size() || random.nextInt(call < 100 ? 1 : 8) == 0;
      String user =
          isOfAuth && (call < first.size() || random.nextInt(4) > 0) ? "root" : any(USERS);
      Message request = call < first.size() ? first.get(call) : isOfAuth ? ofAuth() : calls.next();
      String where =
          "call %d as '%s' with -Draftctl.seed=%d\n%s %s"
              .formatted(call, user, SEED, request.getClass().getSimpleName(), request);
      String login = ours.refusals.computeIfAbsent(user, _ -> logIn(ours, user));
      assertThat(login)
          .as(where)
          .isEqualTo(theirs.refusals.computeIfAbsent(user, _ -> logIn(theirs, user)));
      boolean isLimited = !user.equals("root") && !login.contains("not enabled");
      if (isLimited && isUnchecked(request, ours.tokens.containsKey(user))) {
        continue;
      }
      String answer = answer(ours, user, request);
      if (isLimited && request instanceof AuthStatusRequest) {
        assertThat(answer).as("since etcd 3.7, %s", where).startsWith("header");
        continue;
      }
      if (isLimited && answer.equals(DENIED) && isPartlyChecked(request)) {
        continue;
      }
      assertThat(answer).as(where).isEqualTo(answer(theirs, user, request));
      if (isOfAuth) { // Etcd ends logins at other times than raftctl.
        for (Server server : List.of(ours, theirs)) {
          server.tokens.clear();
          server.refusals.clear();
        }
      } else if (isLimited) {
        allowed += answer.startsWith("header") ? 1 : 0;
        denied += answer.equals(DENIED) ? 1 : 0;
      }
    }
    assertThat(allowed).as("allowed with -Draftctl.seed=%d", SEED).isPositive();
    assertThat(denied).as("denied with -Draftctl.seed=%d", SEED).isPositive();
  }

  /// Whether etcd 3.5.16 shows the answer to a client whom raftctl refuses, or shows less. Without
  /// a user, etcd also reports a mistake in a request for keys first.
  private static boolean isUnchecked(Message request, boolean hasUser) {
    return request instanceof LeaseLeasesRequest
        || hasEmptyRange(request)
        || (!hasUser && !request.getDescriptorForType().getName().startsWith("Auth"));
  }

  /// Such a range has no keys, so a permission for it means nothing.
  private static boolean hasEmptyRange(Object part) {
    if (!(part instanceof Message message)) {
      return part instanceof List<?> list
          && list.stream().anyMatch(AuthComparisonTest::hasEmptyRange);
    }
    var end = message.getDescriptorForType().findFieldByName("range_end");
    if (end == null) {
      return message.getAllFields().values().stream().anyMatch(AuthComparisonTest::hasEmptyRange);
    }
    Object key = message.getField(message.getDescriptorForType().findFieldByName("key"));
    return StoreRequests.keys((ByteString) key, (ByteString) message.getField(end)).isEmpty();
  }

  /// Whether etcd 3.5.16 lacks a check that later releases have added.
  private static boolean isPartlyChecked(Message request) {
    return request instanceof CompactionRequest
        || (request instanceof TxnRequest txn
            && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(it ->
                    it.hasRequestTxn()
                        || it.getRequestPut().getPrevKv()
                        || it.getRequestPut().getLease() != 0));
  }

  private String any(List<String> names) {
    return names.get(random.nextInt(names.size()));
  }

  private Message ofAuth() {
    String user = any(USERS);
    String role = any(ROLES);
    // Only root has the role root, for which etcd 3.6 shows other permissions than 3.5.
    String other = role.equals("root") ? "r3" : role;
    ByteString key = calls.key();
    ByteString end = ends.computeIfAbsent(key, _ -> calls.end());
    return switch (random.nextInt(40)) {
      case 0 -> AuthDisableRequest.getDefaultInstance();
      case 1, 2, 3, 4 -> AuthEnableRequest.getDefaultInstance();
      case 5 -> AuthStatusRequest.getDefaultInstance();
      case 6, 7, 8, 9 -> AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build();
      case 10 ->
          AuthUserDeleteRequest.newBuilder().setName(user.equals("root") ? "cy" : user).build();
      case 11 -> AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(user).build();
      case 12, 13 -> AuthUserGetRequest.newBuilder().setName(user.isEmpty() ? "cy" : user).build();
      case 14 -> AuthUserListRequest.getDefaultInstance();
      case 15, 16, 17, 18 ->
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(other).build();
      case 19 -> AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(other).build();
      case 20, 21, 22 -> AuthRoleAddRequest.newBuilder().setName(role).build();
      case 23, 24 -> AuthRoleDeleteRequest.newBuilder().setRole(other).build();
      case 25, 26, 27 -> AuthRoleGetRequest.newBuilder().setRole(other).build();
      case 28 -> AuthRoleListRequest.getDefaultInstance();
      case 29, 30, 31 ->
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(role)
              .setKey(key)
              .setRangeEnd(end)
              .build();
      default ->
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName(role)
              .setPerm(
                  Permission.newBuilder()
                      .setPermTypeValue(random.nextInt(3))
                      .setKey(key)
                      .setRangeEnd(end))
              .build();
    };
  }

  /// @return the error, or an empty text
  private String logIn(Server server, String user) {
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(user).build();
    try {
      server.tokens.put(
          user, AuthGrpc.newBlockingStub(node(server)).authenticate(request).getToken());
      return "";
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  private Channel node(Server server) {
    return server.nodes.get(random.nextInt(server.nodes.size()));
  }

  @SuppressWarnings("unchecked") // The method takes requests of this type.
  private String answer(Server server, String user, Message request) {
    Metadata headers = new Metadata();
    if (server.tokens.containsKey(user)) {
      headers.put(
          Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), server.tokens.get(user));
    }
    Channel channel =
        ClientInterceptors.intercept(
            node(server), MetadataUtils.newAttachHeadersInterceptor(headers));
    for (MethodDescriptor<?, ?> method : AuthGrpc.getServiceDescriptor().getMethods()) {
      if (((PrototypeMarshaller<?>) method.getRequestMarshaller())
          .getMessageClass()
          .isInstance(request)) {
        try {
          var typed = (MethodDescriptor<Message, Message>) method;
          return EtcdComparisonTest.comparable(
              ClientCalls.blockingUnaryCall(channel, typed, CallOptions.DEFAULT, request));
        } catch (StatusRuntimeException e) {
          return e.getStatus().getCode() + " " + e.getStatus().getDescription();
        }
      }
    }
    return EtcdComparisonTest.answer(channel, request);
  }
}
