package io.raftctl.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.values.ValueOptions;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {
  private static final int FILE_BYTES = 4_000;

  private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));
  private final FreeSpace space = new FreeSpace(disk, new ValueOptions(8, FILE_BYTES, 0, 0));

  /// Otherwise the log fills the disk, and the node refuses writes before it has freed any space.
  @Test
  void reserveThatIsTooLargeDoesNotCountAsFreeSpace() {
    disk.limit(1_000_000);
    space.plan(100_000, 100_000, 60_000);
    space.restoreReserve();
    space.plan(100_000, 100_000, 20_000);
    disk.limit(disk.used() + FILE_BYTES);

    space.measure();

    assertThat(space.isLow()).isTrue();
  }
}
