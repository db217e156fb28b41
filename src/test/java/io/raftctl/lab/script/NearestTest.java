package io.raftctl.lab.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NearestTest {
  private static final List<String> VERBS = List.of("status", "stop", "start", "submit", "kill");

  @Test
  void findsTheWordWithTheFewestMistakes() {
    assertThat(Nearest.to("stauts", VERBS)).contains("status");
    assertThat(Nearest.to("kil", VERBS)).contains("kill");
    assertThat(Nearest.to("sbmit", VERBS)).contains("submit");
  }

  @Test
  void findsNothingWhereNothingIsNear() {
    assertThat(Nearest.to("xyzzy", VERBS)).isEmpty();
  }

  @Test
  void wordOfAnotherToolGivesTheCommandWithItsMeaning() {
    assertThat(Nearest.to("set", List.of("get", "put"))).contains("put");
    assertThat(Nearest.to("delete", List.of("elect", "del"))).contains("del");
    assertThat(Nearest.to("set", List.of("get"))).isEmpty();
  }

  @Test
  void shortWordWithAnotherFirstLetterIsNoTypo() {
    assertThat(Nearest.to("lock", List.of("block", "clock"))).isEmpty();
  }

  @Test
  void countsASwapAsOneMistake() {
    assertThat(Nearest.distance("satrt", "start")).isEqualTo(1);
    assertThat(Nearest.distance("", "kill")).isEqualTo(4);
    assertThat(Nearest.distance("kitten", "sitting")).isEqualTo(3);
  }
}
