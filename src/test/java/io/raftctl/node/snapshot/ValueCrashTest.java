package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.Message;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.offline.Verification;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A crash or an error at each operation of a node that writes, cleans, receives and repairs
/// values. The next start must find a snapshot that is new enough, with all its values.
class ValueCrashTest {
  private static final int SEEDS = Depth.count(2, 40);

  /// The state after each entry.
  private final Map<Long, byte[]> states = new TreeMap<>();

  private final List<Message.WithChunk> ofLeader = snapshotOfLeader();

  /// The last entry of a snapshot whose writing has ended.
  private long saved;

  private List<Message.WithChunk> snapshotOfLeader() {
    ValueNode leader = ValueNode.fresh();
    for (int put = 0; put < 100; put++) {
      leader.put("key " + put % 10, 500 + put);
      leader.compact();
    }
    leader.snapshot();
    states.put(leader.index(), leader.state());
    return leader.send(600);
  }

  private void script(ValueNode node, boolean records) throws IOException {
    node.allow(FormatVersion.NEWEST);
    for (int round = 0; round < 5; round++) {
      for (int put = 0; put < 12; put++) {
        node.put("key " + (round == 0 ? put : put % 4 * 3), 100 + 12 * round + put);
      }
      node.compact();
      if (records) {
        states.put(node.index(), node.state());
      }
      if (round == 4) {
        var _ = node.defragment();
      } else {
        node.snapshot();
      }
      noteSaved(node);
    }
    var _ = node.values.corrupt().repair(node.get("key 1"), ValueNode.value(101).shared());
    node.values.files().syncRepairs();
    node.receive(ofLeader);
    noteSaved(node);
    node.pass();
    var _ = node.defragment();
  }

  private void noteSaved(ValueNode node) {
    saved = node.store.snapshots().isEmpty() ? 0 : node.newest().last().index();
  }

  @ParameterizedTest
  @ValueSource(strings = {"power loss", "kill", "error"})
  void everySnapshotKeepsItsValues(String fault) throws IOException {
    interruptEachOperation(fault, ValueNode.OPTIONS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"power loss", "kill", "error"})
  @LongRun
  void nodeThatDiscardsItsStateKeepsTheReceivedOne(String fault) throws IOException {
    interruptEachOperation(fault, ValueNode.SNAPSHOT_TOO_LONG);
  }

  private void interruptEachOperation(String fault, ValueOptions options) throws IOException {
    ValueNode whole = start(0, options);
    long first = whole.disk.operations();
    script(whole, true);
    long operations = whole.disk.operations() - first;
    assertThat(whole.state()).isEqualTo(states.get(whole.index()));
    assertThat(operations).isGreaterThan(100);

    for (long operation = 1; operation <= operations; operation++) {
      for (int seed = 0; seed < SEEDS; seed++) {
        SimulatedDisk disk = interrupted(start(seed, options), fault, operation);
        ValueNode next = new ValueNode(disk, options);
        String where = "%s at operation %d, seed %d".formatted(fault, operation, seed);
        assertThat(next.index()).as(where).isGreaterThanOrEqualTo(saved);
        assertThat(next.store.skippedDamaged()).as(where).isEmpty();
        assertThat(Verification.of(disk, false).findings()).as(where).isEmpty();
        if (next.index() > 0) {
          assertThat(next.state()).as(where).isEqualTo(states.get(next.index()));
        }
      }
    }
  }

  private static ValueNode start(int seed, ValueOptions options) {
    return new ValueNode(new SimulatedDisk("disk", new SplittableRandom(seed)), options);
  }

  private SimulatedDisk interrupted(ValueNode node, String fault, long operation) {
    saved = 0;
    if (fault.equals("error")) {
      node.disk.failAfter(operation);
    } else {
      node.disk.crashAfter(operation);
    }
    try {
      script(node, false);
    } catch (SimulatedDisk.SimulatedCrash | StorageException | IOException e) {
      // The process ends here.
    }
    if (fault.equals("kill")) {
      node.disk.kill();
    } else {
      node.disk.crash();
    }
    return node.disk;
  }
}
