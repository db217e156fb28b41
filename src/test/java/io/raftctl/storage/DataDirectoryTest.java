package io.raftctl.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.log.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;

/// The owner of a directory, and the directories that are refused.
final class DataDirectoryTest {
  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

  @Test
  void emptyDirectoryIsInitialized() {
    open("prod", "1").close();
    assertThat(disk.contents())
        .containsExactly("hard-state", "identity", "log-00000001", "log-00000002", "log-start");
    open("prod", "1").close();
  }

  @Test
  void directoryOfAnotherNodeOrClusterIsRefused() {
    open("prod", "1").close();
    assertRefused("prod", "2")
        .hasMessage(
            "disk belongs to node 1 of cluster 'prod', not to node 2 of cluster 'prod'; correct"
                + " --id, --cluster or --data-dir");
    assertRefused("test", "1").hasMessageContaining("of cluster 'prod', not to node 1 of cluster");
  }

  @Test
  void directoryOfAnotherProgramIsRefused() {
    disk.rot("holiday.jpg", new byte[] {1, 2, 3});
    assertRefused("prod", "1")
        .hasMessage(
            "disk is neither empty nor a raftctl data directory (it holds holiday.jpg); choose"
                + " another --data-dir");
    assertThat(disk.contents()).containsExactly("holiday.jpg");
  }

  @Test
  void directoryWithoutItsIdentityIsRefused() {
    open("prod", "1").close();
    disk.lose("identity");
    assertRefused("prod", "1").hasMessageContaining("neither empty nor");
  }

  /// An interrupted first start leaves `identity.tmp`. The next start begins anew only if that file
  /// is intact and `hard-state` contains its checksum.
  @Test
  void directoryWithoutItsIdentityIsNotNew() {
    open("prod", "1").close();
    byte[] identity = disk.contents("identity");
    disk.lose("identity");
    SimulatedDisk other = new SimulatedDisk("other", new SplittableRandom(1));
    DataDirectory.open(other, "prod", new NodeId("1"), 8, StoreOperations.OPTIONS).close();
    Map<String, byte[]> attempts =
        Map.of(
            "the identity of a first start is not intact",
            new byte[] {1, 2, 3},
            "the file belongs to another node or cluster",
            other.contents("identity"));
    attempts.forEach((refusal, attempt) -> {
      disk.rot("identity.tmp", attempt);
      List<String> before = disk.contents();
      assertRefused("prod", "1").hasMessageContaining(refusal);
      assertThat(disk.contents()).isEqualTo(before);
    });
    disk.rot("identity.tmp", identity); // The first start was interrupted right before its end.
    open("prod", "1").close();
  }

  @Test
  void directoryWithoutItsLogIsRefused() {
    open("prod", "1").close();
    disk.lose("log-00000001");
    assertRefused("prod", "1")
        .hasMessageStartingWith(
            "disk/log-00000001: the file is missing; if the other nodes have a leader");
  }

  /// The node may have voted, so it must not start with the state of a new node.
  @Test
  void missingHardStateIsReportedAsLost() {
    open("prod", "1").close();
    disk.lose("hard-state");
    for (int start = 1; start <= 2; start++) {
      SegmentedLog log = open("prod", "1");
      assertThat(log.hardState()).isEqualTo(HardState.LOST);
      log.close();
    }
    SegmentedLog log = open("prod", "1");
    log.write(new HardState(7, null), List.of());
    log.sync();
    log.close();
    assertThat(open("prod", "1").hardState()).isEqualTo(new HardState(7, null));
  }

  @Test
  void missingHardStateIsNotReplacedIfTheLogIsRefused() {
    open("prod", "1").close();
    disk.lose("hard-state");
    byte[] newer = disk.contents("log-00000001");
    setVersion(newer, 7);
    disk.rot("log-00000001", newer);
    List<String> before = disk.contents();
    assertRefused("prod", "1").hasMessageContaining("has the format version 7");
    assertThat(disk.contents()).isEqualTo(before);
  }

  @Test
  void interruptedFirstStartIsRepeated() {
    open("prod", "1").close();
    long operations = disk.operations();
    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < 20; seed++) {
        try {
          cutShort(operation, seed);
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError("crash at operation " + operation + ", seed " + seed, e);
        }
      }
    }
  }

  @Test
  void incarnationOfADirectoryStaysTheSame() throws IOException {
    DataDirectory.open(disk, "prod", new NodeId("1"), 7, StoreOperations.OPTIONS).close();
    DataDirectory.open(disk, "prod", new NodeId("1"), 8, StoreOperations.OPTIONS).close();
    assertThat(DataDirectory.identity(disk).incarnation()).isEqualTo(7);
  }

  @Test
  void filesOfANewerVersionAreRefused() {
    open("prod", "1").close();
    for (String file : List.of("identity", "hard-state", "log-00000001", "log-start")) {
      SimulatedDisk newer = disk.copy(new SplittableRandom(1));
      byte[] bytes = newer.contents(file);
      setVersion(bytes, 7);
      newer.rot(file, bytes);
      assertThatThrownBy(
              () -> DataDirectory.open(newer, "prod", new NodeId("1"), 7, StoreOperations.OPTIONS))
          .isInstanceOf(StorageException.class)
          .hasMessage(
              "disk/%s has the format version 7, and this raftctl knows version %d; start the"
                  + " version of raftctl that wrote it",
              file, Map.of("hard-state", 1, "identity", 3).getOrDefault(file, 2));
    }
  }

  /// Crashes during a first start, and usually during the second one. The third one must succeed.
  private static void cutShort(long operation, int seed) {
    SplittableRandom random = new SplittableRandom(operation * 100 + seed);
    SimulatedDisk torn = new SimulatedDisk("disk", random.split());
    Runnable start =
        () -> DataDirectory.open(torn, "prod", new NodeId("1"), 7, StoreOperations.OPTIONS);
    torn.crashAfter(operation);
    assertThat(StoreOperations.crashes(start)).isTrue();
    torn.crash();
    torn.crashAfter(1 + random.nextInt(16));
    StoreOperations.crashes(start);
    torn.crash();
    start.run();
  }

  private SegmentedLog open(String cluster, String node) {
    return DataDirectory.open(disk, cluster, new NodeId(node), 7, StoreOperations.OPTIONS);
  }

  private AbstractThrowableAssert<?, ? extends Throwable> assertRefused(
      String cluster, String node) {
    return assertThatThrownBy(() -> open(cluster, node)).isInstanceOf(StorageException.class);
  }

  private static void setVersion(byte[] bytes, int version) {
    ByteBuffer.wrap(bytes).putInt(4, version);
    CRC32C crc = new CRC32C();
    crc.update(bytes, 4, 508);
    ByteBuffer.wrap(bytes).putInt(0, (int) crc.getValue());
  }
}
