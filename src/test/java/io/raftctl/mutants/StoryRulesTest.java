package io.raftctl.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.scenario.BuiltInScenarios;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each built-in story needs the rule that it teaches: it fails with a mutant that lacks the rule.
@Slow
class StoryRulesTest {
  private static final MutantTester HERE = MutantTester.here(Duration.ofMinutes(1));
  private static final String CONFIGURATION = "io/raftctl/raft/members/Configuration.java";

  /// @param failure a part of the story's error
  record Rule(String story, Mutant mutant, String failure) {
    @Override
    public String toString() {
      return story + " with " + mutant.name();
    }
  }

  static List<Rule> rules() throws IOException {
    Mutant halfElects =
        majority(
            "half-elects",
            "io/raftctl/raft/quorum/Voters.java",
            "    return nodes.size() / 2 + 1;\n",
            "    return (nodes.size() + 1) / 2;\n");
    Mutant minorityCommits =
        majority(
            "minority-commits",
            CONFIGURATION,
            "    return numbers[(numbers.length - 1) / 2];\n",
            "    return numbers[(numbers.length + 1) / 2];\n");
    return List.of(
        new Rule("split-vote", halfElects, "can decide apart"),
        new Rule("stale-leader", minorityCommits, "synced on too few"),
        new Rule("figure-8", known("01"), "leader completeness"),
        new Rule("figure-8-committed", known("18c"), "leader completeness"),
        new Rule("slow-follower", known("35b"), "applied after"),
        new Rule("members-and-partition", known("46c"), "can decide apart"),
        new Rule("rotten-entry", known("26a"), "does not contain 'damaged'"));
  }

  private static Mutant known(String number) throws IOException {
    return Mutant.all(HERE.root()).stream()
        .filter(it -> it.name().startsWith(number + "-"))
        .findFirst()
        .orElseThrow();
  }

  /// A mutant that miscounts a majority. `src/mutants` has only the bugs of other systems.
  private static Mutant majority(String name, String file, String was, String becomes) {
    return new Mutant(name, 0, name, List.of(new Mutant.Edit(file, was, becomes)));
  }

  @Test
  void everyStoryHasARule() throws IOException {
    assertThat(rules())
        .extracting(Rule::story)
        .containsExactlyElementsOf(
            BuiltInScenarios.all().stream().map(BuiltInScenarios.Story::name).toList());
  }

  @ParameterizedTest
  @MethodSource("rules")
  @LongRun
  void storyFailsWithoutItsRule(Rule rule, @TempDir Path folder) throws Exception {
    MutantTester tester = new MutantTester(HERE.root(), folder, HERE.classPath(), HERE.limit());

    assertThat(tester.outputOf(rule.mutant(), "scenario", "run", rule.story()))
        .contains(rule.failure(), "raftctl: " + rule.story() + ", line ");
  }
}
