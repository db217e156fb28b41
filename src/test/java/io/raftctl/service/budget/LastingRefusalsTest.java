package io.raftctl.service.budget;

import static io.raftctl.service.budget.Share.WATCHES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.service.budget.Budget.Hold;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LastingRefusalsTest {
  private final Budget budget = new Budget(64 << 20);
  private final LastingRefusals refusals = new LastingRefusals(budget);

  /// Takes the whole share, and has one more watch refused.
  private Hold fill() {
    Hold all = budget.newAccount().tryTake(WATCHES, budget.limit(WATCHES));
    assertThat(budget.newAccount().tryTake(WATCHES, 100_000)).isNull();
    return all;
  }

  private List<String> pass(int seconds) {
    return Stream.generate(refusals::check).limit(seconds).toList();
  }

  @Test
  void shareThatStaysFullIsAProblemUntilItHasRoom() {
    Hold all = fill();
    assertThat(pass(60).getLast()).isEqualTo("it has no memory left for watches");

    all.close();
    assertThat(pass(30).getLast()).isEmpty();
  }

  @Test
  void shortBurstIsNoProblem() {
    fill().close();

    assertThat(pass(30)).containsOnly("");
  }

  @Test
  void repeatedBurstsAreAProblem() {
    for (int burst = 0; burst < 3; burst++) {
      assertThat(pass(5)).containsOnly("");
      fill().close();
    }

    assertThat(refusals.check()).contains("watches");
  }
}
