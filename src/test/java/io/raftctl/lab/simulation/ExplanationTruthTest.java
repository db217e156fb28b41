package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.grack.nanojson.JsonObject;
import io.raftctl.lab.page.explanation.ExplainedRun;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.node.events.Event;
import io.raftctl.node.events.EventJson;
import io.raftctl.node.events.EventMerge;
import io.raftctl.node.events.EventParser;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.testing.Depth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// `explain` may say that something is unknown, but nothing false. `PageAndExplainTest` shows that
/// the web UI says the same.
class ExplanationTruthTest {
  private static final long[] SHORT_SEEDS = {1, 3, 1102, 90038, 90049};
  private static final long GAP_MICROS = 4_000_000;
  private static final long MEMBERSHIP_SEED = 9;
  private static final RunOptions MEMBERSHIP =
      new RunOptions(4, RunOptions.faults("membership,partition"));

  private final Set<String> checked = new HashSet<>();

  static LongStream seeds() {
    long first = Long.getLong("truth.seed", 1);
    int count = Integer.getInteger("truth.seeds", Depth.count(0, 200));
    return count == 0 ? LongStream.of(SHORT_SEEDS) : LongStream.range(first, first + count);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void statementsAreTrue(long seed) {
    TrueRun run = TrueRun.of(seed, RunOptions.NONE);
    check(run);
    // With all faults together, a cluster may never commit anything.
    if (!run.moments.getLast().committed().isEmpty()) {
      assertThat(checked).contains("It leads the cluster", "It is committed, so");
    }
  }

  @Test
  void statementsAreTrueWhileTheMembersChange() {
    check(TrueRun.of(MEMBERSHIP_SEED, MEMBERSHIP));
    assertThat(checked).contains("A learner gets all entries", "A majority has it");
  }

  @Test
  void checkFailsForASingleMajorityOverAllVoters() {
    TrueRun run = TrueRun.of(MEMBERSHIP_SEED, MEMBERSHIP);
    EventJson format = new EventJson();
    EventParser parser = new EventParser();
    run.events.replaceAll(event -> {
      JsonObject json = format.of(event);
      json.getObject("now").keySet().removeAll(List.of("oldVoters", "newVoters"));
      return parser.parse(json);
    });

    assertThatThrownBy(() -> check(run)).hasMessageContaining("is false");
  }

  private void check(TrueRun run) {
    ExplainedRun view = new ExplainedRun();
    int next = 0;
    for (TrueMoment truth : run.moments) {
      List<Event> news = run.events.subList(next, truth.events());
      news.forEach(view);
      next = truth.events();
      check(view, truth, news.stream().map(Event::node).distinct().toList());
    }
    for (long from = GAP_MICROS; from < run.moments.getLast().atMicros(); from += GAP_MICROS) {
      checkGap(run, from, from + GAP_MICROS);
    }
  }

  /// @param changed the nodes that have new events
  private void check(ExplainedRun view, TrueMoment truth, List<NodeId> changed) {
    StatementCheck check = new StatementCheck(view, truth, checked);
    check.cluster();
    List<NodeId> shown = view.nodes();
    for (NodeId node : changed) {
      TrueMoment.Core core = truth.cores().get(node);
      if (shown.contains(node) && core != null) {
        check.node(node);
        LongStream.of(core.commit(), core.commit() + 1, core.last())
            .distinct()
            .mapToObj(index -> new EntryId(core.termAt(index), index))
            .filter(entry -> entry.term() > 0)
            .forEach(check::entry);
      }
    }
  }

  /// Checks the moments during which a live page had no connection.
  private void checkGap(TrueRun run, long fromMicros, long toMicros) {
    List<Event> events = afterGap(run.events, fromMicros, toMicros);
    ExplainedRun view = new ExplainedRun();
    int next = 0;
    for (int index = 0; index + 1 < run.moments.size(); index++) {
      TrueMoment truth = run.moments.get(index);
      long at = truth.atMicros();
      // The page orders the events by their times alone.
      boolean isLastOfItsTime =
          truth.events() < run.events.size() && run.events.get(truth.events()).atMicros() > at;
      if (at > fromMicros && at < toMicros && isLastOfItsTime) {
        while (next < events.size() && events.get(next).atMicros() <= at) {
          view.accept(events.get(next++));
        }
        check(view, truth, List.of(run.events.get(truth.events() - 1).node()));
      }
    }
  }

  /// The events that a page has once it has connected again: the last states before the gap, and
  /// what the processes that still run have recorded.
  private static List<Event> afterGap(List<Event> all, long fromMicros, long toMicros) {
    Map<NodeId, Event> before = new TreeMap<>();
    Map<NodeId, List<Event>> recorded = new TreeMap<>();
    for (Event event : all.stream().takeWhile(it -> it.atMicros() < toMicros).toList()) {
      List<Event> own = recorded.computeIfAbsent(event.node(), _ -> new ArrayList<>());
      if (event.atMicros() <= fromMicros) {
        before.put(event.node(), event);
      }
      if (event.atMicros() <= fromMicros || !event.now().process().up()) {
        own.clear();
      }
      if (event.now().process().up()) {
        own.add(event);
      }
    }
    EventMerge merge = new EventMerge(fromMicros);
    EventJson ofNodes = new EventJson();
    recorded.forEach((node, own) -> {
      own.forEach(event -> merge.add(node.value(), ofNodes.of(event)));
      if (own.isEmpty()) {
        merge.noteLostEvents(node.value());
      }
    });
    List<JsonObject> stream = new ArrayList<>();
    EventJson ofPage = new EventJson();
    before.values().stream()
        .sorted(Comparator.comparingLong(Event::atMicros))
        .forEach(event -> stream.add(ofPage.of(event)));
    stream.addAll(merge.take(toMicros));
    return stream.stream().map(new EventParser()::parse).toList();
  }
}
