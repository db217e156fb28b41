package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.fuzz.Inputs;
import io.raftctl.fuzz.Mutation;
import io.raftctl.statemachine.StateMachine.State;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Applies requests whose bytes were changed, as a client may send them through `/v1/submit`. A
/// request that throws an exception would halt every node, and again after each restart.
@Timeout(86_400)
class RequestFuzzTest {
  private static final int REQUESTS = 40;

  @Test
  void anyRequestGetsAReplyAndLeavesAStateThatCanBeSaved() throws InterruptedException {
    new Inputs(getClass(), 0.1, 4_000, 64 << 20).each(RequestFuzzTest::apply);
  }

  private static void apply(RandomGenerator random) throws IOException {
    KeyValueStore store = new KeyValueStore();
    store.beginRevisions();
    RandomRequests requests = new RandomRequests(random.nextLong());
    for (int index = 1; index <= REQUESTS; index++) {
      KeySpace keys = Objects.requireNonNull(store.keySpace());
      byte[] command = RequestFormat.encode(next(requests, keys, random));
      byte[] sent = random.nextBoolean() ? command : Mutation.of(command, random);
      while (!store.prepare(sent)) {}
      assertThat(store.apply(index, sent)).isNotNull();
    }
    byte[] saved = bytes(store.state());
    assertThat(bytes(store.read(new ByteArrayInputStream(saved)))).isEqualTo(saved);
  }

  private static Request next(RandomRequests requests, KeySpace keys, RandomGenerator random) {
    return switch (random.nextInt(8)) {
      case 0 -> new Request.LeaseGrant(1 + random.nextInt(3), random.nextInt(-2, 20));
      case 1 -> new Request.LeaseTimes(List.of(new Request.RemainingTime(1, random.nextInt(9))));
      default -> requests.next(keys.revision());
    };
  }

  private static byte[] bytes(State state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.write(out);
    return out.toByteArray();
  }
}
