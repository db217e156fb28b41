package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.statemachine.Reply;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ForwardedWritesTest {
  private final ForwardedWrites writes = new ForwardedWrites();

  private static long ended(List<ForwardedWrites.Write> open) {
    return open.stream().filter(write -> write.outcome().isDone()).count();
  }

  @Test
  void manyWritesOfAnEarlierTermEndOverSeveralTicks() {
    List<ForwardedWrites.Write> earlier =
        LongStream.range(0, 10 * PendingRequests.PER_TICK)
            .mapToObj(session -> writes.open(new ForwardTag(session, 1)))
            .toList();
    ForwardedWrites.Write current = writes.open(new ForwardTag(-1, 2));
    EntryId first = new EntryId(2, 7);

    writes.applied(
        new Entry(first, Entry.Kind.NO_OP, new byte[0]), new Answer.Done(first, Reply.ok("")));

    assertThat(ended(earlier)).isLessThanOrEqualTo(PendingRequests.PER_TICK);
    for (int tick = 0; tick < 10; tick++) {
      writes.endEarlierTerms();
    }
    assertThat(earlier)
        .allMatch(write -> write.outcome().getNow(null) instanceof Answer.Unavailable);
    assertThat(current.outcome()).isNotDone();
  }
}
