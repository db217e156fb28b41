package io.raftctl.lab.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.ClusterException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
  @Test
  void searchForAFreeBlockIsLimited() {
    List<Integer> tried = new ArrayList<>();
    var failure =
        catchThrowableOfType(
            ClusterException.class, () -> Ports.firstFree(20_001, 1, port -> tried.add(port)));

    assertThat(failure.problem().message()).isEqualTo("no free block of ports from 20001 on");
    assertThat(tried).hasSize(Ports.BLOCKS_TRIED).startsWith(20_001, 20_011);
  }
}
