package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Lifecycle;
import io.raftctl.node.NodeRequest;
import io.raftctl.proto.etcd.AlarmRequest;
import io.raftctl.proto.etcd.AlarmType;
import io.raftctl.proto.etcd.ClusterGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.MemberAddRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.TermOpenings;
import io.raftctl.security.Tokens;
import io.raftctl.server.http.RequestOrigin;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Credentials;
import io.raftctl.service.Permissions;
import io.raftctl.service.TestAccess;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.fault.ShiftedClock;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.testing.RawCall;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Events that a real cluster seldom has.
class OneNodeTest {
  private static final RangeRequest GET =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  private OneNode one;

  @BeforeEach
  void start() throws Exception {
    one = new OneNode();
    one.store.beginRevisions();
  }

  @AfterEach
  void stop() {
    one.close();
  }

  /// Clients of etcd then ask another node.
  @Test
  void learnerAnswersSerializableReadsOnly() {
    one.put("k");
    one.node.members =
        new Configuration(
            new TreeSet<>(Set.of(new NodeId("2"))),
            new TreeSet<>(),
            new TreeSet<>(Set.of(new NodeId("1"))),
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            FormatVersion.FIRST,
            ClusterIdentity.NONE,
            new TreeMap<>(),
            TermOpenings.NONE);
    RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    KVGrpc.KVBlockingStub node = KVGrpc.newBlockingStub(one.channel);
    assertThat(node.range(get.toBuilder().setSerializable(true).build()).getCount()).isOne();
    String refusal = "UNAVAILABLE: etcdserver: rpc not supported for learner";
    assertThatThrownBy(() -> node.range(get)).hasMessage(refusal);
    Metadata recent = new Metadata();
    recent.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.6");
    assertThatThrownBy(() ->
            node.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(recent)).range(get))
        .hasMessage(refusal.replace("UNAVAILABLE", "FAILED_PRECONDITION"));
    assertThatThrownBy(() -> WatchGrpc.newBlockingV2Stub(one.channel).watch().read())
        .hasMessage(refusal);
  }

  /// In etcd, a member votes from the moment in which it is added.
  @Test
  void nodeThatBecomesAVoterIsNoLearner() {
    NodeId self = new NodeId("1");
    MaintenanceGrpc.MaintenanceBlockingStub node = MaintenanceGrpc.newBlockingStub(one.channel);
    TreeSet<NodeId> voters = new TreeSet<>(Set.of(new NodeId("2")));
    TreeSet<NodeId> added = new TreeSet<>(Set.of(self));
    Configuration before = Configuration.of(voters);
    one.node.members =
        new MembershipChange(voters, added, new TreeSet<>(), new TreeMap<>()).from(before);
    assertThat(node.status(StatusRequest.getDefaultInstance()).getIsLearner()).isTrue();
    one.node.members = new MembershipChange(voters, added, added, new TreeMap<>()).from(before);
    assertThat(node.status(StatusRequest.getDefaultInstance()).getIsLearner()).isFalse();
  }

  @Test
  void addedMembersHaveDifferentIds() {
    one.node.members = Configuration.of(List.of(new NodeId("1"), new NodeId("999999999")));
    ClusterGrpc.ClusterBlockingStub node = ClusterGrpc.newBlockingStub(one.channel);
    for (String url : List.of("http://127.0.0.1:2", "http://127.0.0.1:3")) {
      MemberAddRequest add = MemberAddRequest.newBuilder().addPeerURLs(url).build();
      assertThat(node.memberAdd(add).hasMember()).isTrue();
    }
    assertThat(one.node.members.joining()).containsExactly(new NodeId("2"), new NodeId("3"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http:/10.0.0.4:2380", "ftp://10.0.0.4:2380", "http://10.0.0.4"})
  void urlWithoutAnAddressIsRefused(String url) {
    ClusterGrpc.ClusterBlockingStub node = ClusterGrpc.newBlockingStub(one.channel);
    MemberAddRequest add = MemberAddRequest.newBuilder().addPeerURLs(url).build();
    assertThatThrownBy(() -> node.memberAdd(add))
        .hasMessage("INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
  }

  @Test
  void readsOfAnyConsistencyAreCounted() {
    KVGrpc.KVBlockingStub node = KVGrpc.newBlockingStub(one.channel);
    RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    assertThat(node.range(get).getCount()).isZero();
    assertThat(one.node.counters().reads().sum()).isOne();
    assertThat(node.range(get.toBuilder().setSerializable(true).build()).getCount()).isZero();
    assertThat(one.node.counters().reads().sum()).isEqualTo(2);
  }

  /// An injected fault may change the node's clock.
  @Test
  void timeOfALeaseIsCountedByTheClockOfTheNode() {
    ShiftedClock clock = new ShiftedClock(System::nanoTime);
    clock.jump(Duration.ofHours(1));
    one.node.clock = clock;
    Reply granted = one.store.apply(1, RequestFormat.encode(new Request.LeaseGrant(7, 60)));
    one.node.answer = new Answer.Done(new EntryId(1, 1), granted);
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(one.channel);
    assertThat(
            leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build()).getID())
        .isEqualTo(7);
    one.node.answer = null;
    LeaseTimeToLiveRequest lease = LeaseTimeToLiveRequest.newBuilder().setID(7).build();
    assertThat(leases.leaseTimeToLive(lease).getTTL()).isBetween(50L, 60L);
  }

  @Test
  void readThatWaitsWhileItsTokenIsRevokedIsRefused() throws Exception {
    String token = Tokens.create();
    AccessToken known = new AccessToken(Tokens.hash(token), "", List.of("read"), "", 0);
    one.node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(known)).table();
    one.node.beforeState = () -> one.node.access = AccessTable.EMPTY;
    Credentials client = new Credentials(null, token, true);
    RouteResponse answer = answer(client, "/v3/kv/range", "{\"key\":\"YQ==\"}");
    assertThat(new String(answer.body(), UTF_8)).contains("the token is unknown or revoked");
  }

  /// Its keys are those of its last snapshot.
  @Test
  void nodeThatHasNotCaughtUpSinceItsStartAsksTheLeader() throws Exception {
    one.put("k");
    one.put("k");
    try (OneNode follower = OneNode.following(one.address);
        RecordedWatches stream = new RecordedWatches(follower.channel)) {
      follower.store.beginRevisions();
      follower.node.state = Lifecycle.State.CATCHING_UP;
      // The follower has applied the put when the leader confirms its read.
      follower.node.beforeState = () -> follower.store.apply(1, "put k v".getBytes(UTF_8));
      RangeRequest stale = GET.toBuilder().setSerializable(true).build();
      assertThat(KVGrpc.newBlockingStub(follower.channel).range(stale).getCount()).isOne();
      WatchCreateRequest watch =
          WatchCreateRequest.newBuilder().setKey(GET.getKey()).setStartRevision(2).build();
      assertThat(stream.create(watch).getHeader().getRevision()).isEqualTo(3);
    }
    one.node.state = Lifecycle.State.CATCHING_UP;
    assertThat(health(Map.of())).isEqualTo(503);
  }

  @Test
  void largeTransactionThatIsNestedTooDeepIsRefused(@TempDir Path folder) throws Exception {
    byte[] txn = new byte[240_000];
    for (int at = 0; at < txn.length; at += 4) {
      int length = txn.length - at - 4;
      txn[at] = (byte) (at % 8 == 0 ? 0x12 : 0x22); // `success` of a TxnRequest, or `request_txn`.
      txn[at + 1] = (byte) (0x80 | length);
      txn[at + 2] = (byte) (0x80 | length >> 7);
      txn[at + 3] = (byte) (length >> 14);
    }
    Status end;
    try (ThreeNodes nodes = new ThreeNodes(folder)) {
      end = RawCall.make(nodes.channels().getFirst(), KVGrpc.getTxnMethod(), txn);
    }
    assertThat(end.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(end.getDescription())
        .contains("cannot read this request of " + KVGrpc.getTxnMethod().getFullMethodName());
  }

  @Test
  void fullDiskIsAnAlarm() {
    AlarmRequest get = AlarmRequest.getDefaultInstance();
    MaintenanceGrpc.MaintenanceBlockingStub maintenance =
        MaintenanceGrpc.newBlockingStub(one.channel);
    assertThat(maintenance.alarm(get).getAlarmsList()).isEmpty();
    one.node.diskFull = true;
    assertThat(maintenance.alarm(get).getAlarmsList())
        .singleElement()
        .satisfies(alarm -> assertThat(alarm.getAlarm()).isEqualTo(AlarmType.NOSPACE));
    String self = Long.toUnsignedString(EtcdIds.ofMember(new NodeId("1")));
    assertThat(maintenance.status(StatusRequest.getDefaultInstance()).getErrorsList())
        .containsExactly("memberID:" + self + " alarm:NOSPACE "); // As in etcd.
  }

  /// A client with a token for reading the keys that begin with `a`.
  private Credentials readerOfA() {
    String token = Tokens.create();
    AccessToken known = new AccessToken(Tokens.hash(token), "", List.of("read"), "a", 0);
    one.node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(known)).table();
    return new Credentials(null, token, true);
  }

  private static RouteRequest request(
      String method, String path, Map<String, String> query, Credentials client, String body) {
    RequestOrigin origin = new RequestOrigin(null, null, null, false, false, false);
    return new RouteRequest(
        method,
        path,
        query,
        List.of(),
        origin,
        client,
        Map.of(),
        body.getBytes(UTF_8),
        (_, _) -> {},
        RequestMemory.UNLIMITED,
        Cancellation.NEVER);
  }

  /// Sends a request in JSON.
  private RouteResponse answer(Credentials client, String path, String body) throws Exception {
    return answer(request("POST", path, Map.of(), client, body));
  }

  private RouteResponse answer(RouteRequest request) throws Exception {
    return one.services
        .gateway(TestAccess.of(one.node, false))
        .answer(request, Caller.NODE)
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void gatewayRefusesAClientThatRequiresALeaderWithoutOne() throws Exception {
    one.node.role = "follower";
    one.node.leader = null;
    RouteRequest plain = request("POST", "", Map.of(), new Credentials(null, null, true), "");
    RouteRequest status =
        new RouteRequest(
            "POST",
            "/v3/maintenance/status",
            Map.of(),
            List.of(),
            plain.provenance(),
            plain.client(),
            Map.of("Grpc-Metadata-Hasleader", "true"),
            plain.body(),
            (_, _) -> {},
            plain.memory(),
            plain.cancellation());

    assertThat(answer(plain.client(), status.path(), "").status()).isEqualTo(200);
    assertThat(new String(answer(status).body(), UTF_8)).contains("etcdserver: no leader");
  }

  private int health(Map<String, String> query) throws Exception {
    return new HealthProbe(
            one.served, one.services.assembled().store(), one.services.assembled().admin())
        .health(
            request("GET", "/health", query, new Credentials(null, null, true), ""), Caller.NODE)
        .get(30, TimeUnit.SECONDS)
        .status();
  }

  /// A restart would make no room.
  @Test
  void fullNodeIsHealthyForProbesThatExcludeItsAlarm() throws Exception {
    assertThat(health(Map.of())).isEqualTo(200);
    one.node.diskFull = true;
    assertThat(health(Map.of())).isEqualTo(503);
    assertThat(health(Map.of("exclude", "CORRUPT"))).isEqualTo(503);
    assertThat(health(Map.of("exclude", "CORRUPT,NOSPACE"))).isEqualTo(200);
  }

  /// Kubernetes waits for one second by default.
  @Test
  void nodeWithoutAWorkingLeaderSaysSoSoon() throws Exception {
    one.node.answer = new Answer.Unavailable("no majority answers");
    long begin = System.nanoTime();
    assertThat(health(Map.of())).isEqualTo(503);
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(5));
    one.node.answer = null;
    one.node.leader = null;
    assertThat(health(Map.of())).isEqualTo(503);
  }

  @Test
  void longReplyInJsonIsWrittenWhileItIsSent() throws Exception {
    String put = "put a " + "x".repeat(13_000_000);
    assertThat(one.store.apply(1, put.getBytes(UTF_8)).ok()).isTrue();
    RouteResponse answer = answer(readerOfA(), "/v3/kv/range", "{\"key\":\"YQ==\"}");
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    Objects.requireNonNull(answer.stream()).writeTo(body);
    assertThat(body.size()).isGreaterThan(13_000_000 / 3 * 4);
  }

  @Test
  @SuppressWarnings("try") // The client leaves before the end of the test.
  void watchIsLimitedToTheKeysOfItsClient() throws Exception {
    Credentials client = readerOfA();
    String watches =
        "{\"create_request\":{\"key\":\"YQ==\",\"range_end\":\"Yw==\",\"watch_id\":7}}"
            + "{\"create_request\":{\"key\":\"YQ==\",\"range_end\":\"Yg==\",\"watch_id\":8}}";
    RouteResponse.Stream stream =
        Objects.requireNonNull(answer(client, "/v3/watch", watches).stream());
    try (PipedInputStream in = new PipedInputStream();
        PipedOutputStream out = new PipedOutputStream(in);
        BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8))) {
      CompletableFuture<Void> ended =
          CompletableFuture.runAsync(
              () -> assertThatThrownBy(() -> stream.writeTo(out)).isInstanceOf(IOException.class));
      assertThat(lines.readLine())
          .as("not the id of another watch")
          .contains("\"watch_id\":\"-1\"", "\"canceled\":true", "etcdserver: permission denied");
      assertThat(lines.readLine()).contains("\"watch_id\":\"8\"").doesNotContain("canceled");
      one.put("b");
      one.put("a1");
      assertThat(lines.readLine()).contains("\"key\":\"YTE=\"");
      in.close(); // The next event then fails.
      one.put("a2");
      ended.get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void watchEndsWhenTheTokenOfItsClientIsRevoked() throws Exception {
    String token = Tokens.create();
    AccessToken known = new AccessToken(Tokens.hash(token), "", List.of("read"), "", 0);
    one.node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(known)).table();
    String watch = "{\"create_request\":{\"key\":\"YQ==\"}}";
    Credentials client = new Credentials(null, token, true);
    RouteResponse.Stream stream =
        Objects.requireNonNull(answer(client, "/v3/watch", watch).stream());
    one.node.access = AccessTable.EMPTY;
    one.put("a");
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    stream.writeTo(lines);
    assertThat(lines.toString(UTF_8).lines())
        .hasSize(2)
        .last()
        .asString()
        .contains("the token is unknown or revoked");
  }

  /// Auth may have been enabled while the node was down.
  @Test
  void logIsShownOnlyOnceTheNodeHasCaughtUp() throws Exception {
    one.node.request(
        new NodeRequest.Submit(new SessionCommand.Plain(new RequestId(1, 1), new byte[1])),
        Duration.ofMinutes(1),
        _ -> {});
    Caller stranger = new Caller(ClientApi.RAFTCTL, Permissions.ALL);
    one.node.state = Lifecycle.State.CATCHING_UP;

    assertThatThrownBy(() -> one.services.assembled().admin().log(stranger, 1, Duration.ZERO))
        .hasMessageContaining("has not caught up");
    assertThat(one.services.assembled().admin().log(Caller.NODE, 1, Duration.ZERO)).hasSize(1);
    one.node.state = Lifecycle.State.SERVING;
    assertThat(one.services.assembled().admin().log(stranger, 1, Duration.ZERO)).hasSize(1);
  }
}
