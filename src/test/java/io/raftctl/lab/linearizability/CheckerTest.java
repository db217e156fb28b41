package io.raftctl.lab.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Verdict.Illegal;
import io.raftctl.lab.linearizability.Verdict.Linearizable;
import io.raftctl.lab.linearizability.Verdict.Resource;
import io.raftctl.lab.linearizability.Verdict.Unknown;
import io.raftctl.lab.linearizability.model.Models;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares verdicts with [BruteForce], and checks histories with known verdicts.
@CpuBound
class CheckerTest {
  private static final int SMALL_HISTORIES = Depth.count(250, 3_000);

  /// The most times that [#checkQuickly] lets the checker ask whether the time is up.
  private static final int TIME_CHECKS_MAX = 400_000;

  private static final Checker CHECKER = new Checker(2, 256 << 20);

  static Stream<Arguments> objects() {
    return Stream.of(
        Arguments.of(Models.REGISTER, List.of(Function.GET, Function.PUT)),
        Arguments.of(Models.REGISTER, List.of(Function.GET, Function.PUT, Function.CAS)),
        Arguments.of(Models.KV, List.of(Function.GET, Function.PUT, Function.CAS, Function.APPEND)),
        Arguments.of(Models.REGISTER, List.of(Function.GET, Function.PUT, Function.INCR)),
        Arguments.of(Models.APPEND, List.of(Function.GET, Function.APPEND)),
        Arguments.of(Models.LOCK, List.of(Function.LOCK, Function.UNLOCK)),
        Arguments.of(Models.QUEUE, List.of(Function.ENQUEUE, Function.DEQUEUE)));
  }

  @ParameterizedTest
  @MethodSource("objects")
  @LongRun
  void verdictsMatchBruteForce(Models object, List<Function> functions) throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    int legal = 0;
    for (int i = 0; i < SMALL_HISTORIES; i++) {
      List<Operation> history = Histories.small(random, functions, 2 + random.nextInt(6));
      history = object == Models.APPEND ? Histories.withLists(random, history) : history;
      boolean expected = BruteForce.isLinearizable(object.model(), history);
      Verdict verdict = check(object.model(), history);
      assertThat(verdict instanceof Linearizable).as("%s", history).isEqualTo(expected);
      if (verdict instanceof Illegal illegal) {
        assertIsSmallestPrefix(object.model(), illegal);
      }
      legal += expected ? 1 : 0;
    }
    // Both verdicts must occur often enough.
    assertThat(legal).isBetween(SMALL_HISTORIES / 10, SMALL_HISTORIES * 9 / 10);
  }

  @Test
  void verdictsOnConcurrentWritesMatchBruteForce() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    Model<?> register = Models.REGISTER.model();
    int illegal = 0;
    for (int i = 0; i < 2 * SMALL_HISTORIES; i++) {
      List<Operation> history = Histories.crowded(random, 4 + random.nextInt(5));
      boolean expected = BruteForce.isLinearizable(register, history);
      assertThat(check(register, history) instanceof Linearizable)
          .as("%s", history)
          .isEqualTo(expected);
      illegal += expected ? 0 : 1;
    }
    assertThat(illegal).isGreaterThan(SMALL_HISTORIES / 10);
  }

  /// Without the last read, 1 and 2 may both come before 3. The last read returns 1, so 1 comes
  /// after 3. Then 2 does too, because it was written after 1, and the last read should return 2.
  @Test
  void movedWriteKeepsTheOrderOfLaterCalls() throws Exception {
    List<Operation> history =
        new ArrayList<>(
            List.of(
                put("a", "k", "3", 0, 100),
                get("b", "k", "3", 1, 35),
                put("c", "k", "1", 2, 20),
                put("c", "k", "2", 30, 40)));
    assertThat(check(Models.REGISTER.model(), history)).isInstanceOf(Linearizable.class);
    history.add(get("c", "k", "1", 50, 60));
    assertThat(check(Models.REGISTER.model(), history)).isInstanceOf(Illegal.class);
  }

  private static void assertIsSmallestPrefix(Model<?> model, Illegal illegal) {
    assertThat(BruteForce.isLinearizable(model, illegal.prefix())).as("%s", illegal).isFalse();
    List<Operation> before = new ArrayList<>(illegal.prefix());
    before.set(illegal.culprit(), illegal.unexplained().open());
    assertThat(BruteForce.isLinearizable(model, before)).as("%s", illegal).isTrue();
    assertThat(illegal.attempts()).isNotEmpty();
    for (Verdict.Attempt attempt : illegal.attempts()) {
      assertThat(attempt.order()).doesNotHaveDuplicates();
      assertExplains(model, illegal.prefix(), attempt);
    }
  }

  private static <S> void assertExplains(
      Model<S> model, List<Operation> prefix, Verdict.Attempt attempt) {
    S state = model.initial();
    for (int number : attempt.order()) {
      state = model.step(state, prefix.get(number));
      assertThat(state).as("%s of %s", attempt, prefix).isNotNull();
    }
    assertThat(model.describe(state)).isEqualTo(attempt.state());
  }

  @Test
  void historyOfACorrectRegisterIsLinearizable() throws Exception {
    for (int seed = 1; seed <= 5; seed++) {
      List<Operation> seen = Histories.correct(new SplittableRandom(seed), 5_000, 20);
      assertThat(check(Models.REGISTER.model(), seen))
          .as("seed %d", seed)
          .isInstanceOf(Linearizable.class);
    }
  }

  @Test
  void wrongAnswerIsFoundAmongThousands() throws Exception {
    List<Operation> seen = new ArrayList<>(Histories.correct(new SplittableRandom(9), 2_000, 20));
    int place = 1_500;
    while (seen.get(place).function() != Function.GET || seen.get(place).result() != Result.DONE) {
      place++;
    }
    Operation honest = seen.get(place);
    seen.set(place, get(honest.client(), honest.key(), "77", honest.call(), honest.end()));
    Verdict verdict = check(Models.REGISTER.model(), seen);
    assertThat(verdict).isInstanceOf(Illegal.class);
    Illegal illegal = (Illegal) verdict;
    assertThat(illegal.key()).isEqualTo(honest.key());
    assertThat(illegal.unexplained()).isEqualTo(seen.get(place));
  }

  /// Each unknown outcome is one more way to explain later answers.
  @Test
  @LongRun
  void wrongAnswerAfterManyUnknownOutcomesIsFoundQuickly() throws Exception {
    List<Operation> seen = new ArrayList<>(Histories.correct(new SplittableRandom(4), 20_000, 20));
    long lost = seen.stream().filter(it -> it.result() == Result.UNKNOWN).count();
    assertThat(lost).isGreaterThan(150);
    long end =
        seen.stream()
            .mapToLong(it -> it.end() == Operation.OPEN ? 0 : it.end())
            .max()
            .orElseThrow();
    seen.add(get("late", "k1", "77", end + 1, end + 2));
    Verdict verdict = checkQuickly(Models.REGISTER.model(), seen);
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Illegal.class, it -> assertThat(it.unexplained()).isEqualTo(seen.getLast()));
  }

  /// Thirty clients write to one register, and few reads show the order of the writes.
  @Test
  @LongRun
  void wrongAnswerAfterConcurrentWritesIsFoundQuickly() throws Exception {
    SplittableRandom random = new SplittableRandom(6);
    List<Operation> history = new ArrayList<>();
    String value = null;
    for (int i = 0; i < 3_000; i++) {
      String client = Integer.toString(i % 30);
      long call = 10L * i + random.nextInt(150);
      long end = 10L * i + 150 + random.nextInt(150);
      if (value == null || random.nextInt(4) != 0) {
        value = Integer.toString(i);
        history.add(put(client, "k", value, call, end));
      } else {
        history.add(get(client, "k", value, call, end));
      }
    }
    assertThat(checkQuickly(Models.REGISTER.model(), history)).isInstanceOf(Linearizable.class);
    history.add(get("late", "k", "never", 40_000, 40_001));
    assertThat(checkQuickly(Models.REGISTER.model(), history))
        .isInstanceOfSatisfying(
            Illegal.class, it -> assertThat(it.unexplained()).isEqualTo(history.getLast()));
  }

  /// Twelve clients append to one text at the same time, and each read shows the order.
  @Test
  void concurrentAppendsAreOrderedQuickly() throws Exception {
    SplittableRandom random = new SplittableRandom(5);
    List<Operation> history = new ArrayList<>();
    String text = "";
    for (int round = 0; round < 100; round++) {
      long begin = 1_000L * round;
      List<String> added = new ArrayList<>();
      for (int client = 0; client < 12; client++) {
        String in = "<" + round + "." + client + ">";
        added.add(in);
        history.add(
            operation(
                "c" + client,
                Function.APPEND,
                "k",
                Value.of(in),
                Value.ABSENT,
                begin + client,
                begin + 500));
      }
      Collections.shuffle(added, new Random(random.nextLong()));
      text += String.join("", added);
      history.add(get("reader", "k", text, begin + 600, begin + 700));
    }
    assertThat(checkQuickly(Models.KV.model(), history)).isInstanceOf(Linearizable.class);
    history.add(get("late", "k", text + "never", 200_000, 200_001));
    assertThat(checkQuickly(Models.KV.model(), history))
        .isInstanceOfSatisfying(
            Illegal.class, it -> assertThat(it.unexplained()).isEqualTo(history.getLast()));
  }

  /// Ten clients add to a queue at the same time. Only later answers show the order.
  @ParameterizedTest
  @CsvSource({"1234, 13001", "1290, 13015"})
  @LongRun
  void repeatedOrReorderedDequeueIsFoundQuickly(String wrong, long latest) throws Exception {
    List<Operation> history = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      long begin = 100L * (i / 10);
      history.add(enqueue("in" + i % 10, Integer.toString(i), begin, begin + 90));
      if (i != 1_290) {
        history.add(dequeue("out", Integer.toString(i), 300 + 10L * i, 305 + 10L * i));
      }
    }
    history.add(dequeue("late", wrong, 13_000, 13_001));
    assertThat(checkQuickly(Models.QUEUE.model(), history))
        .isInstanceOfSatisfying(
            Illegal.class, it -> assertThat(it.unexplained().end()).isLessThanOrEqualTo(latest));
  }

  /// Forty concurrent writes and impossible reads.
  private static List<Operation> hard(String key) {
    List<Operation> history = new ArrayList<>();
    for (int client = 0; client < 40; client++) {
      history.add(put(key + client, key, Integer.toString(client), client, 1_000));
    }
    for (int read = 0; read < 60; read++) {
      history.add(get(key, key, Integer.toString(read % 20), 2_000 + 2 * read, 2_001 + 2 * read));
    }
    return history;
  }

  @Test
  void hardKeysDoNotDelayAnEasyOne() throws Exception {
    List<Operation> history = new ArrayList<>();
    history.addAll(hard("a"));
    history.addAll(hard("b"));
    history.add(get("z", "z", "never", 0, 1));
    Verdict verdict = checkQuickly(Models.REGISTER.model(), history);
    assertThat(verdict)
        .isInstanceOfSatisfying(Illegal.class, it -> assertThat(it.key()).isEqualTo("z"));
  }

  @Test
  void staleReadIsIllegal() throws Exception {
    List<Operation> history =
        List.of(
            put("a", "k", "1", 0, 10),
            put("a", "k", "2", 20, 90),
            get("b", "k", "2", 30, 40),
            get("c", "k", "1", 50, 60));
    assertThat(check(Models.REGISTER.model(), history)).isInstanceOf(Illegal.class);
    assertThat(check(Models.REGISTER.model(), history.subList(0, 3)))
        .isInstanceOf(Linearizable.class);
  }

  @Test
  void callAtTheTimeOfAReturnMayOverlap() throws Exception {
    List<Operation> history = List.of(put("a", "k", "1", 0, 10), get("b", "k", null, 10, 20));
    assertThat(check(Models.REGISTER.model(), history)).isInstanceOf(Linearizable.class);
    assertThat(
            check(
                Models.REGISTER.model(),
                List.of(put("a", "k", "1", 0, 9), get("b", "k", null, 10, 20))))
        .isInstanceOf(Illegal.class);
  }

  @Test
  void incompleteListIsIllegal() throws Exception {
    List<Operation> history =
        List.of(
            operation("a", Function.APPEND, "l", Value.of("1"), Value.ABSENT, 0, 10),
            operation("b", Function.APPEND, "l", Value.of("2"), Value.ABSENT, 5, 15),
            operation(
                "c",
                Function.GET,
                "l",
                Value.ABSENT,
                Value.of(List.of(Value.of("2"), Value.of("1"))),
                20,
                30));
    assertThat(check(Models.APPEND.model(), history)).isInstanceOf(Linearizable.class);
    List<Operation> longer = new ArrayList<>(history);
    longer.add(
        operation("a", Function.GET, "l", Value.ABSENT, Value.of(List.of(Value.of("2"))), 40, 50));
    assertThat(check(Models.APPEND.model(), longer)).isInstanceOf(Illegal.class);
  }

  @Test
  void refusedLockNamesItsHolder() throws Exception {
    assertThat(check(Models.LOCK.model(), refusedBy("a", 5))).isInstanceOf(Linearizable.class);
    assertThat(check(Models.LOCK.model(), refusedBy("c", 5))).isInstanceOf(Illegal.class);
    assertThat(check(Models.LOCK.model(), refusedBy("", 5))).isInstanceOf(Illegal.class);
    assertThat(check(Models.LOCK.model(), refusedBy("a", 40))).isInstanceOf(Illegal.class);
  }

  /// Client `a` surely holds the lock from 10 to 20.
  private static List<Operation> refusedBy(String holder, long call) {
    Value none = Value.ABSENT;
    return List.of(
        operation("a", Function.LOCK, "l", none, none, 0, 10),
        new Operation(
            "b", Function.LOCK, "l", none, Value.of(holder), call, call + 10, Result.REFUSED),
        operation("a", Function.UNLOCK, "l", none, none, 20, 30));
  }

  @Test
  void clientMayHaveAnEmptyName() throws Exception {
    Value none = Value.ABSENT;
    assertThat(
            check(
                Models.LOCK.model(),
                List.of(
                    operation("", Function.LOCK, "l", none, none, 0, 1),
                    operation("b", Function.LOCK, "l", none, none, 2, 3))))
        .isInstanceOf(Illegal.class);
  }

  @Test
  void missingValueMayDifferFromAnEmptyText() throws Exception {
    Value emptyToOne = Value.of(List.of(Value.of(""), Value.of("1")));
    for (Result result : List.of(Result.DONE, Result.REFUSED)) {
      Value seen = result == Result.DONE ? Value.ABSENT : Value.NIL;
      List<Operation> history =
          List.of(new Operation("a", Function.CAS, "k", emptyToOne, seen, 0, 1, result));
      assertThat(check(Models.REGISTER.model(), history)).isInstanceOf(Linearizable.class);
    }
  }

  @Test
  void textIsNotAList() throws Exception {
    assertThat(check(Models.APPEND.model(), List.of(get("a", "l", "x", 0, 1))))
        .isInstanceOf(Illegal.class);
    assertThat(check(Models.APPEND.model(), List.of(get("a", "l", null, 0, 1))))
        .isInstanceOf(Linearizable.class);
  }

  /// The wrong answer arrives last, after more than 100,000 correct ones.
  @Test
  @LongRun
  void wrongAnswerOfAVeryLongReadIsFound() throws Exception {
    int reads = 135_000;
    List<Operation> history = new ArrayList<>();
    history.add(get("slow", "k", "never", 0, 10L * reads));
    history.add(put("a", "k", "0", 1, 2));
    history.add(put("a", "k", "1", 3, 4));
    for (int i = 1; i < reads; i++) {
      history.add(get("a", "k", "1", 10L * i, 10L * i + 1));
    }
    assertThat(check(Models.REGISTER.model(), history))
        .isInstanceOfSatisfying(
            Illegal.class, it -> assertThat(it.unexplained()).isEqualTo(history.getFirst()));
  }

  @Test
  void earliestErrorOfAllKeysIsReported() throws Exception {
    Verdict verdict =
        check(
            Models.REGISTER.model(),
            List.of(
                get("a", "late", "9", 50, 60),
                get("b", "early", "9", 10, 20),
                put("c", "fine", "1", 0, 5)));
    assertThat(verdict).isInstanceOf(Illegal.class);
    assertThat(((Illegal) verdict).key()).isEqualTo("early");
  }

  @Test
  void verdictIsUnknownWithoutTimeOrMemory() throws Exception {
    List<Operation> seen = Histories.correct(new SplittableRandom(3), 20_000, 20);
    assertThat(CHECKER.check(Models.REGISTER.model(), seen, () -> true))
        .isInstanceOfSatisfying(
            Unknown.class, unknown -> assertThat(unknown.exhausted()).isEqualTo(Resource.TIME));
    assertThat(new Checker(1, 1 << 15).check(Models.REGISTER.model(), seen, () -> false))
        .isInstanceOfSatisfying(
            Unknown.class, unknown -> assertThat(unknown.exhausted()).isEqualTo(Resource.MEMORY));
  }

  /// The history is so hard that the search would not end by itself.
  @Test
  void interruptEndsTheSearch() {
    Thread caller = Thread.currentThread();
    AtomicInteger interrupts = new AtomicInteger();
    BooleanSupplier expired =
        () -> {
          caller.interrupt();
          try {
            return !new CountDownLatch(1).await(10, TimeUnit.SECONDS);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return interrupts.incrementAndGet() > 1;
          }
        };
    assertThatExceptionOfType(InterruptedException.class)
        .isThrownBy(() -> CHECKER.check(Models.REGISTER.model(), hard("a"), expired));
    assertThat(interrupts).hasValue(1);
  }

  /// The search takes a few kilobytes, and its states take tens of megabytes.
  @ParameterizedTest
  @CsvSource({"KV, APPEND", "QUEUE, ENQUEUE"})
  void largeStatesCountTowardsTheMemory(Models object, Function function) throws Exception {
    List<Operation> history = longHistory(function);
    assertThat(new Checker(1, 4 << 20).check(object.model(), history, () -> false))
        .isEqualTo(new Unknown("k", Resource.MEMORY));
    assertThat(check(object.model(), history)).isInstanceOf(Linearizable.class);
  }

  private static List<Operation> longHistory(Function function) {
    List<Operation> history = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      Value in = Value.of("value " + i);
      history.add(operation("c", function, "k", in, Value.ABSENT, 10L * i, 10L * i + 5));
    }
    return history;
  }

  /// The states of the large object take about 45 MB.
  @Test
  void largeObjectGetsTheMemoryOfTheOthers() throws Exception {
    List<Operation> history = longHistory(Function.APPEND);
    history.add(operation("d", Function.APPEND, "small", Value.of("a"), Value.ABSENT, 0, 5));
    assertThat(new Checker(2, 64 << 20).check(Models.KV.model(), history, () -> false))
        .isInstanceOf(Linearizable.class);
  }

  private static Verdict check(Model<?> model, List<Operation> history)
      throws InterruptedException {
    return CHECKER.check(model, history, () -> false);
  }

  /// Limits the effort, which unlike time is the same on every machine.
  private static Verdict checkQuickly(Model<?> model, List<Operation> history)
      throws InterruptedException {
    AtomicInteger timeChecks = new AtomicInteger();
    return CHECKER.check(model, history, () -> timeChecks.incrementAndGet() > TIME_CHECKS_MAX);
  }

  private static Operation enqueue(String client, String in, long call, long end) {
    return operation(client, Function.ENQUEUE, "q", Value.of(in), Value.ABSENT, call, end);
  }

  private static Operation dequeue(String client, String out, long call, long end) {
    return operation(client, Function.DEQUEUE, "q", Value.ABSENT, Value.of(out), call, end);
  }

  private static Operation put(String client, String key, String in, long call, long end) {
    return operation(client, Function.PUT, key, Value.of(in), Value.ABSENT, call, end);
  }

  private static Operation get(String client, String key, String out, long call, long end) {
    Value read = out == null ? Value.NIL : Value.of(out);
    return operation(client, Function.GET, key, Value.ABSENT, read, call, end);
  }

  private static Operation operation(
      String client, Function function, String key, Value in, Value out, long call, long end) {
    return new Operation(client, function, key, in, out, call, end, Result.DONE);
  }
}
