package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KVGrpc.KVBlockingStub;
import io.raftctl.proto.etcd.LeaseGrantRequest;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LeaseGrpc.LeaseBlockingStub;
import io.raftctl.proto.etcd.LeaseLeasesRequest;
import io.raftctl.proto.etcd.LeaseLeasesResponse;
import io.raftctl.proto.etcd.LeaseRevokeRequest;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.LeaseTimeToLiveRequest;
import io.raftctl.proto.etcd.LeaseTimeToLiveResponse;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.WatchCreateRequest;
import io.raftctl.testing.Await;
import io.raftctl.testing.Depth;
import io.raftctl.testing.Etcd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Programs;
import io.raftctl.testing.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends the same requests to an etcd with one node and to a cluster of three nodes of raftctl.
/// Both must give the same replies and errors.
@Slow
@ParameterizedClass
@ValueSource(strings = {"3.4", "3.5"})
class EtcdComparisonTest {
  /// The same for all tests, because each begins with the keys that the one before has left.
  private static final long SEED =
      Long.getLong("raftctl.seed", Depth.IS_FULL ? ThreadLocalRandom.current().nextLong() : 1);

  private static final int CALLS = Depth.count(500, 3000);

  private static final int WATCHED_CALLS = Depth.count(300, 1000);

  /// The number of calls that the watches of one stream see.
  private static final int CALLS_OF_A_STREAM = 50;

  @Parameter String release;

  private static Etcd etcd;
  private static ThreeNodes nodes;
  private static ManagedChannel toEtcd;

  @BeforeParameterizedClassInvocation
  static void start(String release, @TempDir Path folder) throws Exception {
    etcd =
        Etcd.start(
            folder, release.equals("3.4") ? Etcd.program("etcd") : Programs.of("etcd-3.5", "etcd"));
    nodes = new ThreeNodes(folder);
    toEtcd = nodes.connect(Address.parse(etcd.endpoint()));
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stop() {
    if (nodes != null) {
      toEtcd.shutdownNow();
      nodes.close();
      nodes = null;
    }
    if (etcd != null) {
      etcd.close();
    }
  }

  @Test
  @LongRun
  void repliesAreThoseOfEtcd() {
    Random random = new Random(SEED);
    RandomCalls calls = new RandomCalls(random);
    for (int call = 1; call <= CALLS; call++) {
      Message request = calls.next();
      Channel node = nodes.channels().get(random.nextInt(3));
      assertThat(answer(node, request))
          .as("call %d with -Draftctl.seed=%d\n%s", call, SEED, request)
          .isEqualTo(answer(toEtcd, request));
    }
  }

  @Test
  void largeWritesAreRefusedAsByEtcd() {
    for (int kilobytes : new int[] {1400, 1600, 2200}) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("large"))
              .setValue(ByteString.copyFrom(new byte[kilobytes << 10]))
              .build();
      assertThat(answer(nodes.channels().getFirst(), put)).isEqualTo(answer(toEtcd, put));
    }
  }

  @Test
  @LongRun
  void watchesReportTheSame() {
    Random random = new Random(SEED);
    RandomCalls calls = new RandomCalls(random);
    for (int call = 1; call <= WATCHED_CALLS; call += CALLS_OF_A_STREAM) {
      String where = "from call %d on with -Draftctl.seed=%d".formatted(call, SEED);
      Channel node = nodes.channels().get(random.nextInt(3));
      try (RecordedWatches ours = new RecordedWatches(node);
          RecordedWatches theirs = new RecordedWatches(toEtcd)) {
        for (int i = 0; i < CALLS_OF_A_STREAM; i++) {
          if (random.nextInt(4) == 0) {
            long newest = revision(toEtcd);
            // The first reply has the revision of the node.
            Await.until("the node follows", () -> revision(node) == newest);
            WatchCreateRequest watch = calls.watch(newest);
            assertThat(comparable(ours.create(watch)))
                .as("%s: %s", where, watch)
                .isEqualTo(comparable(theirs.create(watch)));
          }
          if (random.nextInt(10) == 0) {
            // A server may cancel a watch before it has sent all events.
            assertSame(ours, theirs, where);
            int id = random.nextInt(8);
            ours.cancel(id);
            theirs.cancel(id);
          }
          Message request = calls.next();
          if (request instanceof CompactionRequest) {
            // A compaction ends the watches that have not sent earlier events.
            assertSame(ours, theirs, where);
          }
          assertThat(answer(nodes.channels().get(random.nextInt(3)), request))
              .as(where)
              .isEqualTo(answer(toEtcd, request));
          if (request instanceof CompactionRequest) {
            addRevision(); // A node with this revision has also compacted.
          }
        }
        assertSame(ours, theirs, where);
      }
    }
  }

  private static void assertSame(RecordedWatches ours, RecordedWatches theirs, String where) {
    // All watches begin at one of these revisions at the latest.
    for (int i = 0; i < 3; i++) {
      addRevision();
    }
    ours.awaitProgress(revision(toEtcd));
    try {
      Await.until("the same events", () -> differences(ours, theirs).isEmpty());
    } catch (AssertionError late) {
      assertThat(differences(ours, theirs)).as(where).isEmpty();
    }
  }

  /// The watches with different reports, by id: ours first, then those of etcd.
  private static SortedMap<Long, List<List<String>>> differences(
      RecordedWatches ours, RecordedWatches theirs) {
    SortedMap<Long, List<List<String>>> different = new TreeMap<>();
    SortedMap<Long, List<String>> here = ours.reports();
    SortedMap<Long, List<String>> there = theirs.reports();
    Stream.concat(here.keySet().stream(), there.keySet().stream())
        .forEach(watch -> {
          List<String> got = here.getOrDefault(watch, List.of());
          List<String> wanted = there.getOrDefault(watch, List.of());
          if (!got.equals(wanted) && !isGivenUp(wanted, got)) {
            different.put(watch, List.of(got, wanted));
          }
        });
    return different;
  }

  /// Whether etcd has cancelled the watch after a compaction, although no event was missing. It
  /// does so if it has not looked for earlier events yet, which takes it up to 100 ms.
  private static boolean isGivenUp(List<String> wanted, List<String> got) {
    int last = wanted.size() - 1;
    return last >= 0
        && wanted.getLast().matches("(?s).*canceled true, compacted [1-9].*")
        && got.size() >= last
        && got.subList(0, last).equals(wanted.subList(0, last));
  }

  private static void addRevision() {
    PutRequest more = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("more")).build();
    assertThat(answer(nodes.channels().getFirst(), more)).isEqualTo(answer(toEtcd, more));
  }

  private static long revision(Channel node) {
    RangeRequest any =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setSerializable(true)
            .build();
    return KVGrpc.newBlockingStub(node).range(any).getHeader().getRevision();
  }

  /// The reply without the fields that differ between clusters, or the error.
  static String answer(Channel channel, Message request) {
    KVBlockingStub stub = KVGrpc.newBlockingStub(channel);
    LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
    try {
      return comparable(
          switch (request) {
            case RangeRequest range -> stub.range(range);
            case PutRequest put -> stub.put(put);
            case DeleteRangeRequest delete -> stub.deleteRange(delete);
            case TxnRequest txn -> stub.txn(txn);
            case CompactionRequest compaction -> stub.compact(compaction);
            case LeaseGrantRequest grant -> leases.leaseGrant(grant);
            case LeaseRevokeRequest revoke -> leases.leaseRevoke(revoke);
            case LeaseTimeToLiveRequest time -> withoutTime(leases.leaseTimeToLive(time));
            case LeaseLeasesRequest list -> sorted(leases.leaseLeases(list));
            default -> throw new AssertionError(request);
          });
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + " " + e.getStatus().getDescription();
    }
  }

  /// Etcd lists keys of a lease in any order.
  private static Message withoutTime(LeaseTimeToLiveResponse reply) {
    long left = reply.getTTL();
    assertThat(left).isBetween(Math.max(-1, reply.getGrantedTTL() - 1000), reply.getGrantedTTL());
    List<ByteString> keys = new ArrayList<>(reply.getKeysList());
    keys.sort(ByteString.unsignedLexicographicalComparator());
    return reply.toBuilder().setTTL(Math.min(left, 0)).clearKeys().addAllKeys(keys).build();
  }

  /// Etcd lists the leases that end first before the others.
  private static Message sorted(LeaseLeasesResponse reply) {
    List<LeaseStatus> leases = new ArrayList<>(reply.getLeasesList());
    leases.sort(Comparator.comparingLong(LeaseStatus::getID));
    return reply.toBuilder().clearLeases().addAllLeases(leases).build();
  }

  static String comparable(Message reply) {
    FieldDescriptor field = reply.getDescriptorForType().findFieldByName("header");
    ResponseHeader header = (ResponseHeader) reply.getField(field);
    assertThat(header.getClusterId()).isNotZero();
    assertThat(header.getMemberId()).isNotZero();
    assertThat(header.getRaftTerm()).isPositive();
    ResponseHeader same = ResponseHeader.newBuilder().setRevision(header.getRevision()).build();
    return reply.toBuilder().setField(field, same).build().toString();
  }
}
