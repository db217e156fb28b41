package io.raftctl.cli.explain;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.cli.terminal.Report;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.HealthFinding;
import io.raftctl.health.WriteQuorum;
import io.raftctl.lab.page.explanation.ExplainedRun;
import io.raftctl.lab.page.explanation.Explanation;
import io.raftctl.lab.page.explanation.Moment;
import io.raftctl.lab.page.explanation.Sentence;
import io.raftctl.lab.page.explanation.Texts;
import io.raftctl.raft.NodeId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints the explanation of a subject, and the last events that concern it.
final class Printer {
  private static final int EVENTS_MAX = 8;

  /// The kinds of events that decide which node leads.
  private static final Set<String> ELECTION =
      Set.of("start", "election", "leader", "vote", "cut", "fault");

  /// With these problems, a running node looks paused, or the events are those of another cluster.
  private static final Set<HealthFinding.Kind> MISLEADING_EVENTS =
      Set.of(
          HealthFinding.Kind.STALLED_FOLLOWER,
          HealthFinding.Kind.ONE_WAY_LINK,
          HealthFinding.Kind.WRONG_IDENTITY);

  private final Report report;
  private final long nowMicros;
  private final LongFunction<String> time;

  /// The rules that were printed.
  private final Set<String> rules = new HashSet<>();

  /// @param time the text for the time of an event
  Printer(Report report, long nowMicros, LongFunction<String> time) {
    this.report = report;
    this.nowMicros = nowMicros;
    this.time = time;
  }

  ExitCode print(Subject subject, ExplainedRun run) {
    switch (subject) {
      case Subject.Cluster _ -> print(List.of(run.cluster()), run, it -> !it.sentence().minor());
      case Subject.Leader _ -> {
        NodeId leader = run.leader();
        print(
            List.of(leader == null ? run.cluster() : run.node(leader, nowMicros)),
            run,
            it -> !it.sentence().minor() && ELECTION.contains(it.sentence().kind()));
      }
      case Subject.Node(NodeId id) -> {
        requireKnown(id, run);
        print(List.of(run.node(id, nowMicros)), run, it -> it.nodes().contains(id));
      }
      case Subject.Index(long index) -> {
        if (index > run.last() && run.hasLogs()) {
          throw notFound("no log has an entry " + index, "the last index is " + run.last());
        }
        print(run.entries(index).stream().map(run::entry).toList(), run, it -> it.concerns(index));
      }
      case Subject.Request(String id) -> print(List.of(request(id, run)), run, _ -> false);
    }
    return ExitCode.DONE;
  }

  private void requireKnown(NodeId id, ExplainedRun run) {
    List<NodeId> nodes = run.nodes();
    if (!nodes.contains(id)) {
      String ids = nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
      throw notFound(
          id + " is neither a voter nor a running node",
          nodes.isEmpty() ? "" : "choose one of " + ids);
    }
  }

  private Explanation request(String id, ExplainedRun run) {
    Explanation request = id.matches("[0-9]{1,18}") ? run.request(Long.parseLong(id)) : null;
    if (request == null) {
      throw notFound(
          "the recorded run has no request " + id + " up to this moment",
          "requests are numbered from 1 on");
    }
    return request;
  }

  private static ClusterException notFound(String message, String hint) {
    return new ClusterException(ErrorCode.NOT_FOUND, message, hint);
  }

  private void print(List<Explanation> explanations, ExplainedRun run, Predicate<Moment> concerns) {
    print(explanations, lastEvents(run, concerns));
  }

  /// The measured health replaces a conclusion from the events that contradicts it.
  void print(ClusterHealth health, ExplainedRun run) {
    WriteQuorum quorum = health.quorum();
    if (health.findings().stream().anyMatch(it -> MISLEADING_EVENTS.contains(it.kind()))) {
      print(List.of(new Explanation(quorum.summary(), List.of())), List.of(), health);
      return;
    }
    Explanation cluster =
        run.agreesWith(quorum) ? run.cluster() : new Explanation(quorum.summary(), List.of());
    if (health.findings().stream().anyMatch(it -> it.kind() != HealthFinding.Kind.BLOCKED)) {
      // The sentences after that about the leader guess at the causes, which the findings know.
      cluster = new Explanation(cluster.title(), cluster.sentences().stream().limit(1).toList());
    }
    print(List.of(cluster), lastEvents(run, it -> !it.sentence().minor()), health);
  }

  void print(List<Explanation> explanations, List<Moment> events) {
    print(explanations, events, null);
  }

  private void print(
      List<Explanation> explanations, List<Moment> events, @Nullable ClusterHealth health) {
    List<String> meanings = meanings(explanations, events);
    if (report.json()) {
      JsonData json = json(explanations, events).and("words", meanings);
      report.line(health == null ? json : json.and("health", health.json()));
      return;
    }
    for (Explanation explanation : explanations) {
      report.line(Problem.oneLine(explanation.title()));
      explanation.sentences().forEach(it -> line("  ", it));
    }
    if (health != null) {
      printFindings(health, report);
    }
    if (!events.isEmpty()) {
      report.line("");
      report.line("Last events:");
      events.forEach(it -> line("  " + time.apply(it.atMicros()) + "  ", it.sentence()));
    }
    if (!meanings.isEmpty()) {
      report.line("");
      report.line("Words:");
      meanings.forEach(it -> report.line("  " + it));
    }
  }

  static void printFindings(ClusterHealth health, Report report) {
    List<HealthFinding> findings = health.findings();
    if (!findings.isEmpty()) {
      report.line("");
      report.line("Problems:");
    }
    for (HealthFinding finding : findings) {
      report.line("  " + finding.kind().code() + ": " + Problem.oneLine(finding.evidence()));
      report.line("    " + Problem.oneLine(finding.remedy()));
    }
  }

  private static List<String> meanings(List<Explanation> explanations, List<Moment> events) {
    StringJoiner text = new StringJoiner(" ");
    for (Explanation explanation : explanations) {
      text.add(explanation.title());
      explanation.sentences().forEach(it -> text.add(it.text()));
    }
    events.forEach(it -> text.add(it.sentence().text()));
    return Texts.meanings(text.toString());
  }

  /// The last events. Of several events with the same sentence, only the last one is shown: a
  /// removed node, for example, asks for votes forever.
  private static List<Moment> lastEvents(ExplainedRun run, Predicate<Moment> concerns) {
    LinkedHashMap<String, Moment> last = new LinkedHashMap<>();
    for (Moment moment : run.moments().reversed()) {
      if (last.size() < EVENTS_MAX && concerns.test(moment)) {
        last.putIfAbsent(moment.sentence().text(), moment);
      }
    }
    return List.copyOf(last.sequencedValues().reversed());
  }

  /// Prints a sentence, and its rule if it is the first one with this rule.
  private void line(String before, Sentence sentence) {
    report.line(before + Problem.oneLine(sentence.text()));
    if (!sentence.rule().isEmpty() && rules.add(sentence.rule())) {
      report.line(" ".repeat(before.length()) + "(" + sentence.rule() + ")");
    }
  }

  private JsonData json(List<Explanation> explanations, List<Moment> moments) {
    JsonArray about = new JsonArray();
    for (Explanation explanation : explanations) {
      List<JsonObject> sentences =
          explanation.sentences().stream().map(it -> add(it, new JsonObject())).toList();
      about.add(JsonData.of("title", explanation.title()).and("sentences", sentences));
    }
    List<JsonObject> events =
        moments.stream().map(it -> add(it.sentence(), JsonData.of("at", it.atMicros()))).toList();
    return JsonData.of("at", nowMicros).and("explanations", about).and("events", events);
  }

  private static JsonObject add(Sentence sentence, JsonObject json) {
    json.put("text", sentence.text());
    json.put("rule", sentence.rule().isEmpty() ? null : sentence.rule());
    return json;
  }
}
