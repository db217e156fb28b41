package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.raftctl.proto.etcd.HashKVRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members with small heaps, whose history is long enough for blocks.
@EndToEnd
@LongRun
class LongHistoryEndToEndTest {
  private static final int KEYS = 50_000;
  private static final int PUTS_AT_ONCE = 125;
  private static final int READERS = 60;

  private final Path folder;
  private final EtcdMembers members;
  private final List<ManagedChannel> channels = new ArrayList<>();

  LongHistoryEndToEndTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    members = new EtcdMembers(folder, "http");
    members.javaOptions = "-Xmx128m " + Launcher.SHORT_LIVED;
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    members.close();
  }

  @Test
  void oldRevisionSurvivesManyReadersARestartAndTheLossOfItsBlocks() throws Exception {
    members.start(1, 2, 3);
    members.kill(3);
    long revision = writeAllKeys(1);
    var _ = writeAllKeys(2);
    var _ = writeAllKeys(3);
    int hash = hash(connect(1), revision);

    try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> reads =
          Stream.generate(() -> connect(2))
              .limit(READERS)
              .map(channel -> readers.submit(() -> countFirstValues(channel, revision)))
              .toList();
      for (Future<Long> read : reads) {
        assertThat(read.get()).isEqualTo(KEYS);
      }
    }

    members.ctl(members.client(2), "defrag --command-timeout=1m");
    members.kill(2);
    List<Path> blocks = valueFiles(2);
    assertThat(blocks).isNotEmpty();
    for (Path file : blocks) {
      Files.delete(file);
    }
    members.start(2);

    ManagedChannel repaired = connect(2);
    Await.until("the blocks are repaired", () -> hash(repaired, revision) != 0);
    assertThat(hash(repaired, revision)).isEqualTo(hash);
    members.awaitLog(2, "still corrupt: 0");
  }

  private ManagedChannel connect(int member) {
    channels.add(
        NettyChannelBuilder.forTarget(members.client(member))
            .usePlaintext()
            .maxInboundMessageSize(16 << 20)
            .build());
    return channels.getLast();
  }

  private static ByteString value(int version) {
    return ByteString.copyFromUtf8(String.valueOf(version).repeat(40));
  }

  /// @return the revision afterwards
  private long writeAllKeys(int version) {
    Await.until(
        "a leader is elected", () -> members.tryCtl(members.client(1), "put up 1").exit() == 0);
    var store = KVGrpc.newBlockingStub(connect(1));
    long revision = 0;
    for (int first = 0; first < KEYS; first += PUTS_AT_ONCE) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int key = first; key < first + PUTS_AT_ONCE; key++) {
        var put =
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k/" + key))
                .setValue(value(version));
        puts.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      revision = store.txn(puts.build()).getHeader().getRevision();
    }
    return revision;
  }

  private static long countFirstValues(ManagedChannel member, long revision) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k/"))
            .setRangeEnd(ByteString.copyFromUtf8("k0"))
            .setRevision(revision)
            .build();
    ByteString first = value(1);
    return KVGrpc.newBlockingStub(member).range(all).getKvsList().stream()
        .filter(pair -> pair.getValue().equals(first))
        .count();
  }

  /// 0 if the member cannot read that revision now.
  private static int hash(ManagedChannel member, long revision) {
    try {
      return MaintenanceGrpc.newBlockingStub(member)
          .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
          .getHash();
    } catch (StatusRuntimeException e) {
      return 0;
    }
  }

  private List<Path> valueFiles(int member) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(members.data + member))) {
      return files.filter(file -> ValueFiles.isName(file.getFileName().toString())).toList();
    }
  }
}
