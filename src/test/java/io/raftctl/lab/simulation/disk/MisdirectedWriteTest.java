package io.raftctl.lab.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The reported damage of a misdirected write must be exactly the damage that a start finds;
/// otherwise the simulation would allow too many losses or too few.
final class MisdirectedWriteTest {
  private static final NodeId NODE = new NodeId("1");
  private static final LogOptions OPTIONS = new LogOptions(3 << 10, Runnable::run);
  private static final int SEEDS = Depth.count(500, 2_000);

  /// The last synced entry at each index.
  private final TreeMap<Long, Entry> synced = new TreeMap<>();

  @Test
  void startFindsExactlyTheReportedDamage() {
    int hits = 0;
    int severalHit = 0;
    int harmless = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimulatedDisk disk = used(seed);
      MisdirectedWrite write =
          MisdirectedWrite.inject(
              disk, new SplittableRandom(seed), entry -> synced.containsKey(entry.index()));
      assertThat(write).as("seed %d", seed).isNotNull();
      requireAllBut(disk, "seed " + seed + ", " + write, write.lost());
      hits += write.lost().isEmpty() ? 0 : 1;
      severalHit += write.lost().size() > 1 ? 1 : 0;
      harmless += write.lost().isEmpty() ? 1 : 0;
    }
    assertThat(hits).isGreaterThan(SEEDS / 4);
    assertThat(severalHit).isGreaterThan(SEEDS / 20);
    assertThat(harmless).isGreaterThan(SEEDS / 20);
  }

  @Test
  void protectedEntriesAreNotDamaged() {
    for (int seed = 1; seed <= 100; seed++) {
      SimulatedDisk disk = used(seed);
      MisdirectedWrite write =
          MisdirectedWrite.inject(disk, new SplittableRandom(seed), entry -> entry.index() == 3);
      if (write != null) {
        assertThat(write.lost()).as("seed %d", seed).isSubsetOf(new EntryId(1, 3));
        requireAllBut(disk, "seed " + seed + ", " + write, write.lost());
      }
    }
  }

  /// The second write may destroy the proof that the bytes lost in the first one were synced.
  @Test
  @LongRun
  void startFindsTheDamageOfSeveralMisdirectedWrites() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SimulatedDisk disk = used(seed);
      SplittableRandom random = new SplittableRandom(seed);
      TreeSet<EntryId> lost = new TreeSet<>();
      StringBuilder writes = new StringBuilder("seed " + seed);
      for (int strike = 1; strike <= 3; strike++) {
        MisdirectedWrite write =
            MisdirectedWrite.inject(
                disk, random, entry -> synced.containsKey(entry.index()) && !lost.contains(entry));
        if (write != null) {
          lost.addAll(write.lost());
          writes.append(", ").append(write);
        }
      }
      requireAllBut(disk, writes.toString(), List.copyOf(lost));
    }
  }

  private void requireAllBut(SimulatedDisk disk, String what, List<EntryId> lost) {
    try (LogStore log = open(disk)) {
      assertThat(log.damaged().stream().map(DamagedEntry::id)).as(what).isEqualTo(lost);
      synced.forEach((index, entry) -> {
        if (!lost.contains(entry.id())) {
          assertThat(log.read(index, index, 0)).as(what).isEqualTo(List.of(entry));
        }
      });
    }
  }

  private static LogStore open(SimulatedDisk disk) {
    return DataDirectory.open(disk, "test", NODE, 7, OPTIONS);
  }

  /// A disk after three runs of a node, each ended by a power loss. It has entries of many sizes in
  /// several segments; some entries were replaced.
  private SimulatedDisk used(int seed) {
    synced.clear();
    SplittableRandom random = new SplittableRandom(seed);
    SimulatedDisk disk = new SimulatedDisk("disk", random.split());
    disk.rememberWrites();
    for (int life = 1; life <= 3; life++) {
      LogStore log = open(disk);
      for (int batch = 0; batch < 6; batch++) {
        write(log, life, random);
        log.sync();
      }
      disk.crash();
    }
    return disk;
  }

  private void write(LogStore log, int term, SplittableRandom random) {
    long last = log.terms().lastIndex();
    boolean replaces = random.nextInt(6) == 0 && last > 0 && log.terms().last().term() < term;
    long first = replaces ? last : last + 1;
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index <= first + random.nextInt(4); index++) {
      byte[] data = new byte[random.nextInt(8) == 0 ? 700 : random.nextInt(90)];
      Arrays.fill(data, (byte) (1 + random.nextInt(255)));
      entries.add(new Entry(new EntryId(term, index), Entry.Kind.COMMAND, data));
    }
    log.write(new HardState(term, NODE), entries);
    synced.tailMap(first).clear();
    entries.forEach(entry -> synced.put(entry.index(), entry));
  }
}
