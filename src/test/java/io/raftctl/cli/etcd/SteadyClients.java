package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.Event;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.proto.etcd.WatchResponse;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// etcd clients that write, read and watch keys like those of Kubernetes, and check each value.
/// They retry a failed call at the next member. Each key has one writer.
final class SteadyClients implements AutoCloseable {
  static final int VALUE_BYTES_MEAN = 5 << 10;

  private static final String KEYS = "/pods/";
  private static final String LEASED_KEYS = "/events/";
  private static final ByteString END = ByteString.copyFromUtf8("0");
  private static final Duration CALL_MAX = Duration.ofSeconds(10);
  private static final int PAGE_KEYS = 500;

  private final List<ManagedChannel> members;
  private final byte[] noise = new byte[1 << 20];

  /// The last acknowledged version of each key; 0 before its first write.
  private final AtomicIntegerArray versions;

  private final AtomicLong acknowledgedRevision = new AtomicLong();

  /// The watch has reported all events up to here.
  private volatile long watchedRevision;

  private long nextCompaction;

  SteadyClients(List<String> addresses, int keys) {
    members =
        addresses.stream()
            .map(it ->
                NettyChannelBuilder.forTarget(it)
                    .usePlaintext()
                    .maxInboundMessageSize(16 << 20)
                    .build())
            .toList();
    versions = new AtomicIntegerArray(keys);
    new SplittableRandom(1).nextBytes(noise);
  }

  private static ByteString key(int key) {
    return ByteString.copyFromUtf8(KEYS + "%08d".formatted(key));
  }

  /// 2 to 8 KB, beginning with the version.
  private ByteString value(int key, int version) {
    RandomGenerator random = new SplittableRandom((long) key << 32 | version);
    int length = random.nextInt(2 << 10, 8 << 10);
    ByteBuffer value = ByteBuffer.allocate(length).putInt(version);
    return ByteString.copyFrom(
        value.put(noise, random.nextInt(noise.length - length), value.remaining()).flip());
  }

  /// Checks the value of a pair, and returns its version.
  private int checked(KeyValue pair) {
    int version = pair.getValue().asReadOnlyByteBuffer().getInt();
    assertThat(pair.getValue().equals(value(number(pair), version)))
        .as("the value of %s is intact", pair.getKey().toStringUtf8())
        .isTrue();
    return version;
  }

  private static int number(KeyValue pair) {
    return Integer.parseInt(pair.getKey().toStringUtf8().substring(KEYS.length()));
  }

  private <A> A retried(Function<ManagedChannel, A> call) {
    List<A> answer = new ArrayList<>();
    Await.until(
        "a member answers",
        Duration.ofMinutes(2),
        () -> {
          try {
            return answer.add(call.apply(anyMember()));
          } catch (StatusRuntimeException e) {
            return false;
          }
        });
    return answer.getFirst();
  }

  private ManagedChannel anyMember() {
    return members.get(ThreadLocalRandom.current().nextInt(members.size()));
  }

  private static KVGrpc.KVBlockingStub keysAt(ManagedChannel member) {
    return KVGrpc.newBlockingStub(member).withDeadlineAfter(CALL_MAX);
  }

  void write(int key) {
    int version = versions.get(key) + 1;
    PutRequest put = PutRequest.newBuilder().setKey(key(key)).setValue(value(key, version)).build();
    long revision = retried(member -> keysAt(member).put(put)).getHeader().getRevision();
    versions.set(key, version);
    acknowledgedRevision.accumulateAndGet(revision, Math::max);
  }

  void writeWithLease() {
    var _ =
        retried(member -> {
          long lease =
              LeaseGrpc.newBlockingStub(member)
                  .withDeadlineAfter(CALL_MAX)
                  .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(5).build())
                  .getID();
          ByteString key = ByteString.copyFromUtf8(LEASED_KEYS + lease);
          return keysAt(member)
              .put(
                  PutRequest.newBuilder()
                      .setKey(key)
                      .setValue(value(0, 0))
                      .setLease(lease)
                      .build());
        });
  }

  long leasedKeys() {
    RangeRequest count =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(LEASED_KEYS))
            .setRangeEnd(ByteString.copyFromUtf8(KEYS))
            .setCountOnly(true)
            .build();
    return retried(member -> keysAt(member).range(count)).getCount();
  }

  /// Reads the keys from this one on. None may be older than its last acknowledged write.
  void readPage(int first) {
    readPage(first, range -> retried(member -> keysAt(member).range(range)));
  }

  private void readPage(int first, Function<RangeRequest, RangeResponse> read) {
    int end = Math.min(versions.length(), first + PAGE_KEYS);
    int[] known = IntStream.range(first, end).map(versions::get).toArray();
    RangeResponse page =
        read.apply(RangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(end)).build());
    assertThat(page.getKvsCount()).isEqualTo(known.length);
    for (KeyValue pair : page.getKvsList()) {
      assertThat(checked(pair)).isGreaterThanOrEqualTo(known[number(pair) - first]);
    }
  }

  void readAllAtEachMember() {
    for (ManagedChannel member : members) {
      for (int first = 0; first < versions.length(); first += PAGE_KEYS) {
        readPage(first, range -> retried(_ -> keysAt(member).range(range)));
      }
    }
  }

  /// Compacts up to the revision that the watch had reported at the previous call.
  void compact() {
    var request = CompactionRequest.newBuilder().setRevision(nextCompaction).build();
    if (nextCompaction > 0) {
      try {
        var _ = keysAt(anyMember()).compact(request);
      } catch (StatusRuntimeException e) {
        // The next call compacts these revisions too.
      }
    }
    nextCompaction = watchedRevision;
  }

  void beginWatchAtLastWrite() {
    watchedRevision = acknowledgedRevision.get();
  }

  /// Watches all keys at one member, until its stream ends. Each revision has an event, so a gap
  /// between two revisions is a lost event.
  void watch() throws InterruptedException {
    BlockingClientCall<WatchRequest, WatchResponse> call =
        WatchGrpc.newBlockingV2Stub(anyMember()).watch();
    var all =
        WatchCreateRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/"))
            .setRangeEnd(END)
            .setPrevKv(true)
            .setStartRevision(watchedRevision + 1);
    try {
      var _ = call.write(WatchRequest.newBuilder().setCreateRequest(all).build());
      for (WatchResponse reply = call.read(); reply != null; reply = call.read()) {
        assertThat(reply.getCanceled()).as("%s", reply.getCancelReason()).isFalse();
        take(reply.getEventsList());
      }
    } catch (StatusException e) {
      // If the client writes to a killed node, it reports UNKNOWN with the socket's error.
      if (!(e.getCause() instanceof IOException)) {
        assertThat(e.getStatus().getCode())
            .as("%s", e.getStatus())
            .isIn(Status.Code.UNAVAILABLE, Status.Code.INTERNAL);
      }
    } finally {
      call.cancel("the watch ends", null);
    }
  }

  private void take(List<Event> events) {
    long revision = watchedRevision;
    for (Event event : events) {
      long next = event.getKv().getModRevision();
      assertThat(next).isBetween(Math.max(revision, watchedRevision + 1), revision + 1);
      revision = next;
      if (event.getKv().getKey().toStringUtf8().startsWith(KEYS)) {
        // A retry may write the same version again.
        assertThat(checked(event.getKv()) - checked(event.getPrevKv())).isBetween(0, 1);
      }
    }
    watchedRevision = revision;
  }

  boolean hasWatchedAllWrites() {
    return watchedRevision >= acknowledgedRevision.get();
  }

  long revision() {
    return acknowledgedRevision.get();
  }

  @Override
  public void close() {
    members.forEach(ManagedChannel::shutdownNow);
  }
}
