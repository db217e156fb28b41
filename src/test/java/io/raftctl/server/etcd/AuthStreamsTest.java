package io.raftctl.server.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.UnlockRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.proto.v1.MemberProof;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.access.TestUsers;
import io.raftctl.testing.Await;
import io.raftctl.testing.Slow;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Watches, renewals and waits for locks while logins end and permissions change.
@Slow
class AuthStreamsTest {
  private static ThreeNodes nodes;
  private static HttpClient http;
  private static String root = "";

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new ThreeNodes(folder);
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    addUser("root");
    auth("user/grant", "{'user':'root','role':'root'}");
    enable();
  }

  @AfterAll
  static void stop() {
    http.shutdownNow();
    nodes.close();
  }

  private static void enable() throws Exception {
    auth("enable", "{}");
    root = logIn("root");
  }

  private static HttpRequest.Builder request(String path, String header, String token) {
    String node = nodes.endpoints().split(",")[0];
    return HttpRequest.newBuilder(URI.create("http://" + node + path)).header(header, token);
  }

  private static HttpResponse<String> post(String path, String json, String header, String token)
      throws Exception {
    var body = HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'));
    return http.send(
        request(path, header, token).POST(body).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String auth(String call, String json) throws Exception {
    HttpResponse<String> answer = post("/v3/auth/" + call, json, "Authorization", root);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer.body();
  }

  private static void addUser(String name) throws Exception {
    String hash = Base64.getEncoder().encodeToString(TestUsers.HASH.getBytes(UTF_8));
    auth("user/add", "{'name':'%s','hashedPassword':'%s'}".formatted(name, hash));
  }

  private static String logIn(String user) throws Exception {
    return auth("authenticate", "{'name':'%s','password':'pw'}".formatted(user))
        .strip()
        .replaceAll(".*\"token\":\"|\"}", "");
  }

  /// Adds a user with a role of the same name, and logs in.
  private static String user(String name, String... prefixes) throws Exception {
    addUser(name);
    auth("role/add", "{'name':'%s'}".formatted(name));
    auth("user/grant", "{'user':'%s','role':'%1$s'}".formatted(name));
    for (String prefix : prefixes) {
      grant(name, prefix);
    }
    return logIn(name);
  }

  private static String range(String prefix) {
    Base64.Encoder base64 = Base64.getEncoder();
    return "'key':'%s','range_end':'%s'"
        .formatted(
            base64.encodeToString(copyFromUtf8(prefix).toByteArray()),
            base64.encodeToString(copyFromUtf8(prefix + "~").toByteArray()));
  }

  private static void grant(String role, String prefix) throws Exception {
    auth("role/grant", "{'name':'%s','perm':{'permType':2,%s}}".formatted(role, range(prefix)));
  }

  private static void revoke(String role, String prefix) throws Exception {
    auth("role/revoke", "{'role':'%s',%s}".formatted(role, range(prefix)));
  }

  private static Channel as(int node, String... tokens) {
    Metadata headers = new Metadata();
    for (String token : tokens) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    return ClientInterceptors.intercept(
        nodes.channels().get(node), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static long put(String key, long lease) {
    PutRequest put = PutRequest.newBuilder().setKey(copyFromUtf8(key)).setLease(lease).build();
    return KVGrpc.newBlockingStub(as(0, root)).put(put).getHeader().getRevision();
  }

  private static WatchResponse watch(RecordedWatches stream, String key) {
    return stream.create(WatchCreateRequest.newBuilder().setKey(copyFromUtf8(key)).build());
  }

  /// The number of events that each watch has got after a put of each key.
  private static List<Long> eventsAfterPuts(RecordedWatches stream, String... keys) {
    stream.awaitProgress(Stream.of(keys).mapToLong(key -> put(key, 0)).max().orElseThrow());
    return stream.reports().values().stream()
        .map(lines -> lines.stream().filter(line -> line.startsWith("kv")).count())
        .toList();
  }

  private static long lease() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
    return LeaseGrpc.newBlockingStub(as(0, root)).leaseGrant(grant).getID();
  }

  private static BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals(
      Channel node) {
    return LeaseGrpc.newBlockingV2Stub(node).leaseKeepAlive();
  }

  private static long renew(
      BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream, long lease)
      throws Exception {
    stream.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    return stream.read().getTTL();
  }

  @Test
  void onlyStreamsWithALoginOutlastTheDisablingAndEnablingOfAuth() throws Exception {
    long lease = lease();
    try (RecordedWatches ofUser = new RecordedWatches(as(1, user("ann", "a")))) {
      watch(ofUser, "a");
      auth("disable", "{}");
      var renewals = renewals(as(1));
      assertThat(renew(renewals, lease)).isEqualTo(600);
      enable();

      assertThat(eventsAfterPuts(ofUser, "a")).containsExactly(1L);
      assertThatThrownBy(() -> renew(renewals, lease)).hasMessageEndingWith("user name is empty");
    }
  }

  /// The watch has no event. After UNAVAILABLE, etcd clients log in and resume it.
  @Test
  void enablingAuthEndsTheWatchesWithoutAUser() throws Exception {
    auth("disable", "{}");
    var stream = WatchGrpc.newBlockingV2Stub(as(2)).watch();
    var create = WatchCreateRequest.newBuilder().setKey(copyFromUtf8("g"));
    stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(stream.read().getCanceled()).isFalse();

    enable();

    assertThatThrownBy(stream::read).hasMessageStartingWith("UNAVAILABLE");
    try (RecordedWatches again = new RecordedWatches(as(2))) {
      assertThat(watch(again, "g").getCancelReason()).endsWith("user name is empty");
    }
  }

  /// The stream is refused by a rule for members, which applies only after the check of the caller.
  @Test
  void strangerCannotUseTheIdOfAMember() throws Exception {
    var stream = PeerGrpc.newBlockingV2Stub(as(0)).deliver();
    stream.write(
        PeerBatch.newBuilder()
            .setCluster("test")
            .setFrom("3")
            .setTo("1")
            .setAddress("127.0.0.1:1")
            .setFormats(FormatVersion.NEWEST)
            .build());

    MemberProof shown = stream.read().getReceiver().getProof();
    assertThat(shown.getSignature() + shown.getSecret()).isEmpty();
    assertThatThrownBy(stream::read).hasMessageContaining("has no credential of the cluster");
  }

  @Test
  void revocationCancelsOnlyTheWatchOfItsKeys() throws Exception {
    try (RecordedWatches stream = new RecordedWatches(as(1, user("bob", "b1", "b2")))) {
      watch(stream, "b1");
      long revoked = watch(stream, "b2").getWatchId();
      grant("bob", "b3");
      watch(stream, "b3");
      revoke("bob", "b2");

      assertThat(eventsAfterPuts(stream, "b2", "b1", "b3")).containsExactly(1L, 0L, 1L);
      assertThat(stream.reports().get(revoked).getLast())
          .contains("canceled true")
          .endsWith("permission denied");

      auth("user/delete", "{'name':'bob'}");
      assertThat(eventsAfterPuts(stream, "b1", "b3")).containsExactly(1L, 0L, 1L);
    }
  }

  @Test
  void endedLoginRenewsLeasesButCreatesNoWatch() throws Exception {
    String ended = user("cyd", "c");
    long lease = lease();
    put("c", lease);
    try (RecordedWatches open = new RecordedWatches(as(0, ended))) {
      watch(open, "c1");
      auth("user/changepw", "{'name':'cyd','password':'new'}");

      for (int node = 0; node < 3; node++) {
        assertThat(renew(renewals(as(node, ended)), lease)).isEqualTo(600);
        var foreign = renewals(as(node, "of another server"));
        assertThatThrownBy(() -> renew(foreign, lease)).hasMessageEndingWith("user name is empty");
        try (RecordedWatches stream = new RecordedWatches(as(node, ended))) {
          assertThat(watch(stream, "c1").getCancelReason())
              .isEqualTo("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
        }
      }
      assertThat(eventsAfterPuts(open, "c1")).containsExactly(1L);
    }
    revoke("cyd", "c");
    assertThatThrownBy(() -> renew(renewals(as(0, ended)), lease))
        .hasMessageContaining("permission denied");
  }

  /// jetcd half-closes the stream before it logs in again, and gives up if an error follows.
  @Test
  void halfClosedStreamStaysOpenAfterAnInvalidLogin() throws Exception {
    String ended = user("fay", "f");
    auth("user/changepw", "{'name':'fay','password':'new'}");
    var stream = WatchGrpc.newBlockingV2Stub(as(0, ended)).watch();
    var create = WatchCreateRequest.newBuilder().setKey(copyFromUtf8("f"));
    stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    stream.halfClose();
    assertThat(stream.read().getCancelReason()).endsWith("invalid auth token");

    put("f", 0); // An end of the stream would arrive before this reply.
    assertThatThrownBy(() -> stream.read(50, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    stream.cancel("the test is over", null);
  }

  @Test
  void waitForALockOutlastsAChangeOfOtherPermissions() throws Exception {
    String dan = user("dan", "d", "other");
    LockRequest.Builder lock = LockRequest.newBuilder().setName(copyFromUtf8("d"));
    var holder = LockGrpc.newBlockingStub(as(0, root));
    var held = holder.lock(lock.setLease(lease()).build()).getKey();
    var waiting = LockGrpc.newFutureStub(as(1, dan)).lock(lock.setLease(lease()).build());
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8("d/"))
            .setRangeEnd(copyFromUtf8("d0"))
            .build();
    Await.until("dan waits", () -> KVGrpc.newBlockingStub(as(0, root)).range(all).getCount() == 2);

    revoke("dan", "other");
    holder.unlock(UnlockRequest.newBuilder().setKey(held).build());

    assertThat(waiting.get().getKey().toStringUtf8()).startsWith("d/");
  }

  @Test
  void watchOverHttpEndsOnlyWithThePermissionForItsKeys() throws Exception {
    HttpRequest watch = request("/kv/e?watch", "Authorization", user("eve", "e", "other")).build();
    Iterator<String> events =
        http.send(watch, HttpResponse.BodyHandlers.ofLines())
            .body()
            .filter(line -> line.startsWith("event:"))
            .iterator();

    revoke("eve", "other");
    put("e", 0);
    assertThat(events.next()).isEqualTo("event: put");

    revoke("eve", "e");
    put("e", 0);
    assertThatThrownBy(events::next).isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void loginArrivesInEachWayThatEtcdTakes() throws Exception {
    String read = "{" + range("k") + "}";
    for (String header :
        List.of("Authorization", "Grpc-Metadata-Token", "Grpc-Metadata-Authorization")) {
      for (String token : List.of(root, "Bearer " + root)) {
        assertThat(post("/v3/kv/range", read, header, token).statusCode())
            .as(header)
            .isEqualTo(200);
      }
    }
    RangeRequest range = RangeRequest.newBuilder().setKey(copyFromUtf8("k")).build();
    assertThat(KVGrpc.newBlockingStub(as(0, root, "second")).range(range).getCount()).isZero();
  }
}
