package io.raftctl.client.stream.logic;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClientSession;
import io.raftctl.client.Outcome;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.client.stream.logic.StreamSender.Sending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// How a request ends when its time is over, in simulated time.
class StreamSenderTest {
  private static final Address NODE = Address.parse("127.0.0.1:7001");
  private static final Problem FULL = Problem.unavailable("the memory is full", "");
  private static final int LATENCY_MILLIS = 30;

  /// A network with one node, which refuses each command.
  private static final class RefusingNode implements StreamSender.Network {
    private record Action(long atMillis, Runnable work) {}

    private final List<Action> actions = new ArrayList<>();
    private final StreamSender sender;
    private final long hangsAtMillis;
    private long millis;
    private LongConsumer answering;

    /// @param hangsAtMillis from this time on, a new connection never becomes ready
    RefusingNode(Duration timeout, long hangsAtMillis) {
      this.sender = new StreamSender(this, timeout, true);
      this.answering = sequence -> sender.onFailed(sequence, FULL);
      this.hangsAtMillis = hangsAtMillis;
    }

    Outcome submit() {
      return submit(1).getFirst();
    }

    /// @return the outcomes in the order of the commands
    List<Outcome> submit(int count) {
      Outcome[] outcomes = new Outcome[count];
      IntStream.range(0, count)
          .forEach(i -> sender.add(new byte[1], false, it -> outcomes[i] = it));
      while (Arrays.asList(outcomes).contains(null)) {
        millis++;
        List<Action> due = actions.stream().filter(it -> it.atMillis <= millis).toList();
        actions.removeAll(due);
        due.forEach(it -> it.work.run());
        sender.pump();
      }
      return List.of(outcomes);
    }

    @Override
    public long nanos() {
      return millis * 1_000_000;
    }

    @Override
    public void after(Duration delay, Runnable action) {
      actions.add(new Action(millis + delay.toMillis(), action));
    }

    private void answer(Runnable action) {
      after(Duration.ofMillis(LATENCY_MILLIS), action);
    }

    @Override
    public void search(String cluster, Consumer<LeaderSearch.Result> done) {
      answer(() -> done.accept(new LeaderSearch.Found(NODE, "", 0)));
    }

    @Override
    public ClientSession newSession() {
      return new ClientSession(1);
    }

    @Override
    public StreamSender.Connection connect(Address node) {
      long readyAtMillis = millis < hangsAtMillis ? millis + LATENCY_MILLIS : Long.MAX_VALUE;
      return new StreamSender.Connection() {
        @Override
        public boolean isReady() {
          return millis >= readyAtMillis;
        }

        @Override
        public long setUpNanos() {
          return isReady() ? 0 : -1;
        }

        @Override
        public void send(List<Sending> batch, ClientSession session, long settledBelow) {
          batch.forEach(it -> answer(() -> answering.accept(it.request().sequence())));
        }

        @Override
        public void close() {}
      };
    }
  }

  /// These limits end in each step of a retry: the pause, the search, connecting and the request.
  static IntStream timeoutsInMillis() {
    return IntStream.iterate(2000, millis -> millis < 2200, millis -> millis + 20);
  }

  @ParameterizedTest
  @MethodSource("timeoutsInMillis")
  void commandThatIsAlwaysRefusedEndsWithTheReasonOfTheNode(int timeoutMillis) {
    Outcome outcome = new RefusingNode(Duration.ofMillis(timeoutMillis), Long.MAX_VALUE).submit();

    assertThat(reasonOf(outcome)).endsWith("the memory is full");
  }

  @Test
  void refusalIsNoLongerTheReasonOnceTheNodeHangs() {
    Outcome outcome = new RefusingNode(Duration.ofSeconds(10), 1000).submit();

    assertThat(reasonOf(outcome)).endsWith("127.0.0.1:7001 did not answer in time");
  }

  @Test
  void failureStopsOnlyTheLaterCommands() {
    RefusingNode node = new RefusingNode(Duration.ofSeconds(10), Long.MAX_VALUE);
    Set<Long> refused = new HashSet<>();
    node.answering =
        sequence -> {
          if (sequence == 2) {
            node.sender.onFailed(sequence, new Problem(ErrorCode.DENIED, "denied", ""));
          } else if (refused.add(sequence)) {
            node.sender.onFailed(sequence, FULL);
          } else {
            node.sender.onDone(sequence, 1, 1, true, "OK");
          }
        };

    List<Outcome> outcomes = node.submit(3);

    assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Done.class);
    assertThat(reasonOf(outcomes.getLast())).isEqualTo("an earlier command was not done");
  }

  private static String reasonOf(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.NotApplied.class);
    return ((Outcome.NotApplied) outcome).problem().message();
  }
}
