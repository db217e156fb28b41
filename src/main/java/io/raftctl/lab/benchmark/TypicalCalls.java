package io.raftctl.lab.benchmark;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.raftctl.api.Address;
import io.raftctl.api.Deadline;
import io.raftctl.api.Exchange;
import io.raftctl.client.stream.NodeChannels;
import io.raftctl.proto.etcd.Compare;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.SnapshotRequest;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.UnlockRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.security.ClientCredentials;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The calls that no [Load] makes, one after the other: transactions, leases, locks, watches, long
/// and old reads, backups, probes and new connections. They train the cache for nodes, whose code
/// for these calls would otherwise begin in the interpreter.
public final class TypicalCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// One round of so many also makes the calls that take long.
  private static final int ROUNDS_PER_LONG_ONE = 20;

  private static final int BULK_KEYS = 100;
  private static final ByteString VALUE = copyFromUtf8("v".repeat(100));
  private static final ByteString LARGE_VALUE = copyFromUtf8("v".repeat(100_000));

  private final Address node;
  private final ClientCredentials credentials;
  private final Channel channel;

  private TypicalCalls(Address node, ClientCredentials credentials, Channel channel) {
    this.node = node;
    this.credentials = credentials;
    this.channel = ClientInterceptors.intercept(channel, new TimeLimit());
  }

  /// Makes the calls at each node in turn, with a new connection for each round.
  public static void run(
      List<Address> nodes, ClientCredentials credentials, int rounds, Deadline end)
      throws InterruptedException {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try {
      for (int round = 0; round < rounds && !end.isOver(); round++) {
        Address node = nodes.get(round % nodes.size());
        var address = new InetSocketAddress(node.host(), node.port());
        ManagedChannel channel = NodeChannels.open(address, credentials, loop.next());
        try {
          new TypicalCalls(node, credentials, channel).runRound(round);
        } catch (StatusException e) {
          // On a busy machine the leader changes. The next round finds the new one.
        } finally {
          channel.shutdownNow();
        }
      }
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  private void runRound(int round) throws StatusException, InterruptedException {
    ByteString key = copyFromUtf8("typical/" + round % BULK_KEYS);
    long revision = writeAndWatch(key);
    readAndSwap(key, revision);
    lockWithLease();
    callRoutes();
    if (round % ROUNDS_PER_LONG_ONE < 2) {
      moveManyKeys(revision);
    }
    if (round < 2) {
      saveSnapshot();
    }
  }

  /// @return the revision of the write
  private long writeAndWatch(ByteString key) throws StatusException, InterruptedException {
    var watches = WatchGrpc.newBlockingV2Stub(channel).watch();
    for (ByteString watched : List.of(key, key.concat(copyFromUtf8("/idle")))) {
      watch(WatchCreateRequest.newBuilder().setKey(watched), watches);
    }
    long revision =
        KVGrpc.newBlockingV2Stub(channel).put(put(key, VALUE)).getHeader().getRevision();
    var _ = watches.read();
    watches.cancel("done", null);
    return revision;
  }

  private static void watch(
      WatchCreateRequest.Builder wanted, BlockingClientCall<WatchRequest, WatchResponse> watches)
      throws StatusException, InterruptedException {
    var _ = watches.write(WatchRequest.newBuilder().setCreateRequest(wanted).build());
    var _ = watches.read();
  }

  private static PutRequest put(ByteString key, ByteString value) {
    return PutRequest.newBuilder().setKey(key).setValue(value).build();
  }

  private void readAndSwap(ByteString key, long revision) throws StatusException {
    var keys = KVGrpc.newBlockingV2Stub(channel);
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    var _ = keys.range(get.toBuilder().setSerializable(true).build());
    var _ =
        keys.txn(
            TxnRequest.newBuilder()
                .addCompare(
                    Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(
                    RequestOp.newBuilder().setRequestPut(put(key, LARGE_VALUE.substring(0, 2000))))
                .addFailure(RequestOp.newBuilder().setRequestRange(get))
                .build());
    for (long at : new long[] {0, revision, Math.max(1, revision / 8)}) {
      var _ = keys.range(get.toBuilder().setRevision(at).build());
    }
  }

  private void lockWithLease() throws StatusException, InterruptedException {
    var leases = LeaseGrpc.newBlockingV2Stub(channel);
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
    var renewals = leases.leaseKeepAlive();
    for (int count = 0; count < 3; count++) {
      var _ = renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      var _ = renewals.read();
    }
    renewals.halfClose();
    var locks = LockGrpc.newBlockingV2Stub(channel);
    LockRequest lock =
        LockRequest.newBuilder().setName(copyFromUtf8("lock" + lease)).setLease(lease).build();
    var _ = locks.unlock(UnlockRequest.newBuilder().setKey(locks.lock(lock).getKey()).build());
    var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private void callRoutes() {
    request("/health", null);
    request("/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}");
    request("/v3/kv/range", "{\"key\":\"aw==\"}");
    request("/kv/k", null);
  }

  private void request(String path, @Nullable String json) {
    byte[] body = json == null ? null : json.getBytes(UTF_8);
    var _ = new Exchange(node, credentials, path, body, Deadline.after(TIMEOUT)).start().await();
  }

  private void moveManyKeys(long revision) throws StatusException, InterruptedException {
    var keys = KVGrpc.newBlockingV2Stub(channel);
    TxnRequest.Builder puts = TxnRequest.newBuilder();
    for (int number = 0; number < BULK_KEYS; number++) {
      puts.addSuccess(
          RequestOp.newBuilder().setRequestPut(put(copyFromUtf8("bulk/" + number), VALUE)));
    }
    var _ = keys.txn(puts.build());
    ByteString start = copyFromUtf8("bulk/");
    ByteString end = copyFromUtf8("bulk0");
    var _ = keys.range(RangeRequest.newBuilder().setKey(start).setRangeEnd(end).build());
    request("/v3/kv/range", "{\"key\":\"YnVsay8=\",\"range_end\":\"YnVsazA=\"}");
    request("/kv/bulk/?prefix", null);
    request("/metrics", null);
    var _ = keys.put(put(start, LARGE_VALUE));
    var _ = keys.range(RangeRequest.newBuilder().setKey(start).build());
    var watches = WatchGrpc.newBlockingV2Stub(channel).watch();
    watch(
        WatchCreateRequest.newBuilder()
            .setKey(start)
            .setRangeEnd(end)
            .setStartRevision(Math.max(1, revision / 8)),
        watches);
    var _ = watches.read();
    watches.cancel("done", null);
    var _ =
        keys.deleteRange(DeleteRangeRequest.newBuilder().setKey(start).setRangeEnd(end).build());
  }

  private void saveSnapshot() throws StatusException, InterruptedException {
    var pieces =
        MaintenanceGrpc.newBlockingV2Stub(channel).snapshot(SnapshotRequest.getDefaultInstance());
    while (pieces.hasNext()) {
      var _ = pieces.read();
    }
  }

  private static final class TimeLimit implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withDeadlineAfter(TIMEOUT));
    }
  }
}
