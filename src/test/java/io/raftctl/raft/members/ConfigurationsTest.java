package io.raftctl.raft.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.kit.Shorthand;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The log has configurations at the indexes 3 and 6.
class ConfigurationsTest {
  private final Configurations all = new Configurations(voters("1"));

  ConfigurationsTest() {
    all.append(3, voters("3"));
    all.append(6, voters("6"));
  }

  private static Configuration voters(String ids) {
    return Configuration.of(List.copyOf(Shorthand.nodes(ids)));
  }

  @Test
  void replacedConfigurationsNoLongerCount() {
    assertThat(all.since(3)).containsExactly(voters("3"), voters("6"));
    assertThat(all.since(6)).containsExactly(voters("6"));
    assertThat(all.votesSince(5, Shorthand.id(3))).isTrue();
    assertThat(all.votesSince(6, Shorthand.id(3))).isFalse();
  }

  @Test
  void repairAddsEachConfigurationOnce() {
    all.repaired(3, voters("3"));
    all.repaired(4, voters("4"));

    assertThat(all.since(0)).containsExactly(voters("1"), voters("3"), voters("4"), voters("6"));
  }

  @Test
  void snapshotOfAnotherLogReplacesLaterConfigurationsToo() {
    all.restart(4, voters("4"));

    assertThat(all.since(4)).containsExactly(voters("4"));
  }
}
