package io.raftctl.lab.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.PlayedSeed;
import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.LongRun;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The text form of actions.
@CpuBound
class ActionReaderTest {
  private static List<String> words(String line) {
    return List.of(line.split(" "));
  }

  @Test
  @LongRun
  void textOfAnActionIsParsedBack() {
    // Few seeds have a moment at which a rollback is safe.
    Action rollBack = new Action.RollBack(new NodeId("1"));
    assertThat(ActionReader.read(words(rollBack.line()))).isEqualTo(rollBack);

    Set<String> verbs = new HashSet<>(Set.of(words(rollBack.line()).getFirst()));
    for (long seed = 1; seed <= 40 && !verbs.containsAll(ActionReader.VERBS); seed++) {
      RunOptions all = new RunOptions(5, EnumSet.allOf(NamedFault.class));
      for (RunOptions choice : List.of(RunOptions.NONE, all)) {
        for (Script.Moment moment : PlayedSeed.of(seed, choice).script().moments()) {
          for (Action action : moment.actions()) {
            String verb = words(action.line()).getFirst();
            if (ActionReader.VERBS.contains(verb)) {
              verbs.add(verb);
              assertThat(ActionReader.read(words(action.line()))).isEqualTo(action);
            }
          }
        }
      }
    }
    assertThat(verbs).containsExactlyInAnyOrderElementsOf(ActionReader.VERBS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client",
        "client 1",
        "client 1.2",
        "client 1.2.3 incr",
        "client a.b incr",
        "client 1.2 put",
        "client 1.2 put k v",
        "client 1.2 get k",
        "client 1.2 get k fresh",
        "client 1.2 del k",
        "client 1.2 store",
        "client 1.2 store fly",
        "disk",
        "disk 1",
        "disk 1 full",
        "disk 1 full much",
        "disk 1 full 1 reading",
        "disk 1 room 2",
        "disk 1 crash 0",
        "disk 1 crash 1 2",
        "disk 1 fail",
        "disk 1 hang long",
        "disk 1 hang 1ms 2ms",
        "disk a/b room",
        "lose-disk",
        "lose-disk 1 2",
        "hand-over",
        "hand-over 1 2 3",
        "change",
        "change 1 2",
        "join",
        "move 1 2"
      })
  void invalidActionIsRefusedWithItsSyntax(String line) {
    assertThatThrownBy(() -> ActionReader.read(words(line)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("usage: " + words(line).getFirst());
  }
}
