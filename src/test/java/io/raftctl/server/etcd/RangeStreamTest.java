package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RangeStreamResponse;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// etcd 3.7's `RangeStream`, with a client that is generated from the call's definition.
@Slow
class RangeStreamTest {
  private static final int KEYS = 100;

  private static ThreeNodes nodes;
  private static KVGrpc.KVBlockingStub follower;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    nodes = new ThreeNodes(folder);
    follower = KVGrpc.newBlockingStub(nodes.channels().get((nodes.leader() + 1) % 3));
    fill("a", 60_000);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  /// Every second value is small enough to stay in the heap.
  private static void fill(String prefix, int valueBytes) {
    for (int key = 0; key < KEYS; key++) {
      var _ =
          follower.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8(prefix + key))
                  .setValue(
                      ByteString.copyFromUtf8(
                          ("" + key % 10).repeat(key % 2 == 0 ? valueBytes : 1)))
                  .build());
    }
  }

  private static RangeRequest.Builder all(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
  }

  private static List<RangeResponse> chunks(Iterator<RangeStreamResponse> stream) {
    List<RangeResponse> chunks = new ArrayList<>();
    stream.forEachRemaining(reply -> chunks.add(reply.getRangeResponse()));
    return chunks;
  }

  static Stream<RangeRequest.Builder> requests() {
    return Stream.of(
        all("a"),
        all("a").setLimit(70),
        all("a").setKeysOnly(true),
        all("a").setCountOnly(true),
        all("a").setSortOrder(RangeRequest.SortOrder.DESCEND),
        all("none"));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void mergedChunksAreTheReplyOfRange(RangeRequest.Builder request) {
    RangeResponse.Builder merged = RangeResponse.newBuilder();
    chunks(follower.rangeStream(request.build())).forEach(merged::mergeFrom);

    assertThat(merged.build()).isEqualTo(follower.range(request.build()));
  }

  @Test
  void chunksAreSmallAndOnlyTheLastOneHasTheHeader() {
    List<RangeResponse> chunks = chunks(follower.rangeStream(all("a").setLimit(KEYS - 1).build()));

    assertThat(chunks).hasSize(3).allMatch(it -> it.getSerializedSize() <= 1 << 20);
    assertThat(chunks.subList(0, 2))
        .allMatch(it -> it.toBuilder().clearKvs().build().getSerializedSize() == 0);
    assertThat(chunks.getLast().getCount()).isEqualTo(KEYS);
    assertThat(chunks.getLast().getMore()).isTrue();
  }

  @Test
  void streamKeepsItsRevisionAcrossADeletionAndACompaction() {
    fill("b", 300_000);
    RangeRequest request = all("b").build();
    Iterator<RangeStreamResponse> stream = follower.rangeStream(request);
    RangeResponse.Builder merged = stream.next().getRangeResponse().toBuilder();

    var delete =
        DeleteRangeRequest.newBuilder().setKey(request.getKey()).setRangeEnd(request.getRangeEnd());
    long deleted = follower.deleteRange(delete.build()).getHeader().getRevision();
    var _ = follower.compact(CompactionRequest.newBuilder().setRevision(deleted).build());
    chunks(stream).forEach(merged::mergeFrom);

    assertThat(merged.getKvsCount()).isEqualTo(KEYS);
    assertThat(merged.getHeader().getRevision()).isEqualTo(deleted - 1);
    assertThatThrownBy(
            () -> chunks(follower.rangeStream(all("b").setRevision(deleted - 1).build())))
        .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
  }
}
