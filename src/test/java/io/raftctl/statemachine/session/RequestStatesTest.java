package io.raftctl.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestStatesTest {
  /// Most requests come in order. With rare settlements, the list is full at times.
  @ParameterizedTest
  @ValueSource(ints = {3, 100, 1500})
  void statesAgreeWithASortedMap(int settlementInterval) {
    RandomGenerator random = new SplittableRandom(settlementInterval);
    TreeMap<Long, RequestState> model = new TreeMap<>();
    RequestStates states = RequestStates.EMPTY;
    for (long step = 1; step < 10_000; step++) {
      long sequence = 2 * step - (random.nextInt(10) == 0 ? random.nextInt(2000) : 0);
      assertThat(states.get(sequence)).isSameAs(model.get(sequence));
      RequestState state = new RequestState.Cancelled(new LogPosition(1, step));
      if (model.putIfAbsent(sequence, state) == null) {
        states = states.with(sequence, state);
      }
      if (random.nextInt(settlementInterval) == 0) {
        long floor = 2 * step - random.nextInt(200);
        List<RequestState> dropped = new ArrayList<>();
        states = states.from(floor, dropped::add);
        assertThat(dropped).containsExactlyInAnyOrderElementsOf(model.headMap(floor).values());
        model.headMap(floor).clear();
        assertThat(new TreeMap<>(states.all())).isEqualTo(model);
      }
    }
  }
}
