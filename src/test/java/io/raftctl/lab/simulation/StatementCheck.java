package io.raftctl.lab.simulation;

import io.raftctl.lab.page.explanation.ExplainedRun;
import io.raftctl.lab.page.explanation.Explanation;
import io.raftctl.lab.page.explanation.Sentence;
import io.raftctl.lab.simulation.TrueMoment.Core;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads what `explain` says about one moment, and compares each claim with the truth.
final class StatementCheck {
  private static final String NODES = "[Nn]odes? ((?:\\w+, )*\\w+(?: and \\w+)?)";
  private static final Map<String, Pattern> PATTERNS = new ConcurrentHashMap<>();

  private final ExplainedRun view;
  private final TrueMoment truth;
  private final Set<String> checked;
  private String text;

  /// @param checked gets the pattern of each claim that the view has made
  StatementCheck(ExplainedRun view, TrueMoment truth, Set<String> checked) {
    this.view = view;
    this.truth = truth;
    this.checked = checked;
  }

  void cluster() {
    read(view.cluster());
    Set<NodeId> all = truth.cores().keySet();
    claim(": writes work", _ -> all.stream().anyMatch(truth::canCommit));
    claim("writes (wait|do not work)", _ -> all.stream().noneMatch(this::takesWrites));
    claim("writes wait (until|for a majority)", _ -> all.stream().noneMatch(this::couldWin));
    claim(
        "even if (\\d+) of them",
        it -> failures(number(it, 1)).allMatch(truth::survives) && isExact(number(it, 1)));
    claim("until (one of them|the leader) fails", _ -> isExact(0));
    claim(
        "Node (\\w+) leads term (\\d+)",
        it -> truth.leads(node(it)) && core(node(it)).term() == number(it, 2));
    claim(
        "Node (\\w+) leads term \\d+. All entries in its log are committed",
        it -> core(node(it)).last() <= truth.committed().size());
    claim(
        "Entr(?:y|ies) (\\d+).{0,20} not committed yet",
        it -> number(it, 1) > truth.committed().size());
    claim(
        "Node (\\w+) leads term \\d+. It has committed no entry of its own",
        it -> core(node(it)).termAt(core(node(it)).commit()) < core(node(it)).term());
    claim("Node (\\w+) still acts as the leader", it -> isStale(node(it)));
    claim(NODES + " do(es)? not run\\.", it -> nodes(it).noneMatch(truth.running()::contains));
    claim(NODES + " (is|are) paused", it -> nodes(it).allMatch(truth.paused()::contains));
    claim(
        NODES + " asks? the other nodes for votes",
        it -> nodes(it).allMatch(node -> core(node).role().campaigns()));
    claim("The timeout of node (\\w+) ends first", it -> mayCampaign(node(it)));
  }

  void node(NodeId id) {
    read(view.node(id, truth.atMicros()));
    Core core = core(id);
    claim("^node \\w+: down", _ -> !truth.running().contains(id));
    claim("^node \\w+: paused", _ -> truth.paused().contains(id));
    claim(
        "^node \\w+: (.+?) in term (\\d+)",
        it ->
            truth.answers(id)
                && core.role().text().equals(it.group(1))
                && core.term() == number(it, 2));
    claim("It leads the cluster", _ -> truth.leads(id));
    claim("no majority answers it", _ -> isStale(id));
    claim("It follows node (\\w+)", it -> node(it).equals(core.leader()));
    claim("it has voted for node (\\w+)", it -> node(it).equals(core.vote()));
    claim("asks for votes in", _ -> mayCampaign(id));
    claim(
        "A learner gets all entries",
        _ ->
            core.role() == NodeRole.LEARNER
                || configurations().anyMatch(it -> it.learners().contains(id)));
    claim(
        "it needs (\\d+) votes",
        it ->
            core.members().outgoing().isEmpty()
                && (core.last() == 0 || number(it, 1) == core.members().voters().size() / 2 + 1));
    claim("Its log ends with entry (\\d+)", it -> core.last() == number(it, 1));
    claim("the entries up to (\\d+) are committed", it -> core.commit() == number(it, 1));
  }

  void entry(EntryId entry) {
    read(view.entry(entry));
    Predicate<NodeId> has = node -> truth.cores().containsKey(node) && core(node).has(entry);
    claim("It is committed, so", _ -> truth.isCommitted(entry));
    claim("It is not committed", _ -> !truth.isCommitted(entry));
    claim(
        "No node knows it as committed",
        _ ->
            truth.running().stream()
                .filter(has)
                .allMatch(node -> core(node).commit() < entry.index()));
    claim("The leader has not committed it", _ -> core(view.leader()).commit() < entry.index());
    claim("A majority has it", _ -> configurations().anyMatch(it -> TrueMoment.isQuorum(it, has)));
    claim(
        "(\\d+) of (\\d+) (old )?(?:new )?\\w+s ha(?:s|ve) it",
        it ->
            configurations()
                .map(members -> it.group(3) == null ? members.voters() : members.outgoing())
                .anyMatch(voters ->
                    voters.size() == number(it, 2)
                        && voters.stream().filter(has).count() == number(it, 1)));
    claim(NODES + " ha(s|ve) it", it -> nodes(it).allMatch(has));
    claim(
        NODES + " ha(s|ve) it\\.",
        it -> configurations().anyMatch(members -> nodes(it).allMatch(members::votes)));
    claim("Node (\\w+) leads, and does not have it", it -> !has.test(node(it)));
  }

  /// The members by the log of the leader; without one, by any log.
  private Stream<Configuration> configurations() {
    List<NodeId> leaders = truth.cores().keySet().stream().filter(truth::isFollowed).toList();
    return (leaders.isEmpty() ? truth.cores().keySet() : leaders)
        .stream().map(node -> core(node).members());
  }

  private boolean takesWrites(NodeId node) {
    return truth.isFollowed(node) && core(node).accepts();
  }

  /// Whether a node is connected with a quorum in which no log is newer than its own.
  private boolean couldWin(NodeId node) {
    return mayCampaign(node)
        && TrueMoment.isQuorum(
            core(node).members(),
            it ->
                truth.areConnected(node, it)
                    && core(it).lastEntry().compareTo(core(node).lastEntry()) <= 0);
  }

  private boolean mayCampaign(NodeId node) {
    return core(node).members().votes(node);
  }

  private boolean isStale(NodeId node) {
    return truth.leads(node) && !truth.isFollowed(node);
  }

  /// Whether one more failure can stop the writes. The view may understate the number while links
  /// are cut, and while the nodes disagree about the members.
  private boolean isExact(long spare) {
    return !truth.cutLinks().isEmpty()
        || truth.cores().values().stream().map(Core::members).distinct().count() > 1
        || !failures(spare + 1).allMatch(truth::survives);
  }

  /// All sets of up to so many running nodes.
  private Stream<Set<NodeId>> failures(long count) {
    Set<Set<NodeId>> sets = Set.of(Set.of());
    for (int size = 0; size < count; size++) {
      Set<Set<NodeId>> larger = new HashSet<>();
      for (Set<NodeId> set : sets) {
        truth
            .running()
            .forEach(node ->
                larger.add(
                    Stream.concat(set.stream(), Stream.of(node)).collect(Collectors.toSet())));
      }
      sets = larger;
    }
    return sets.stream();
  }

  private void read(Explanation explanation) {
    text =
        explanation.title()
            + "\n"
            + explanation.sentences().stream()
                .map(Sentence::text)
                .collect(Collectors.joining("\n"));
  }

  private void claim(String pattern, Predicate<Matcher> isTrue) {
    Matcher found = PATTERNS.computeIfAbsent(pattern, Pattern::compile).matcher(text);
    while (found.find()) {
      checked.add(pattern);
      if (!isTrue.test(found)) {
        throw new AssertionError(
            "'%s' is false at %d µs:\n%s\n%s"
                .formatted(found.group(), truth.atMicros(), text, truth));
      }
    }
  }

  private Core core(NodeId node) {
    return truth.cores().get(node);
  }

  private static NodeId node(Matcher found) {
    return new NodeId(found.group(1));
  }

  private static Stream<NodeId> nodes(Matcher found) {
    return Stream.of(found.group(1).split(", | and ")).map(NodeId::new);
  }

  private static long number(Matcher found, int group) {
    return Long.parseLong(found.group(group));
  }
}
