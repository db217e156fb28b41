package io.raftctl.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.testing.GeneratedFile;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Checks that each mutant applies to the present source, and that `src/mutants/README.md` lists
/// all known bugs with their mutants. [MutantRun] checks that tests catch the mutants.
///
/// This writes the table of the page:
///
/// ```
/// mvn -q -Dquick test -Dtest=MutantsTest -Draftctl.mutants.table=rewrite
/// ```
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class MutantsTest {
  private static final String ELECTION = "io/raftctl/raft/Election.java";

  private final MutantTester tester = MutantTester.here(Duration.ofMinutes(2));
  private final List<Mutant> mutants;

  MutantsTest() throws IOException {
    mutants = Mutant.all(tester.root());
  }

  @Test
  void everyMutantAppliesToTheSource() throws IOException {
    assertThat(mutants).isNotEmpty();
    for (Mutant mutant : mutants) {
      assertThat(mutant.apply(tester.root())).as(mutant.name()).isNotEmpty();
    }
  }

  @Test
  void everyBugHasMutantsOrCannotExist() throws IOException {
    List<KnownBug> bugs = KnownBug.all(tester.root());
    assertThat(bugs)
        .allSatisfy(
            bug -> assertThat(bug.mutants(mutants).isEmpty()).isEqualTo(bug.impossible() != null));
    assertThat(mutants).extracting(Mutant::bug).allMatch(bug -> 1 <= bug && bug <= bugs.size());
  }

  @Test
  void pageHasTheTableOfTheFiles() throws IOException {
    Path page = tester.root().resolve("src/mutants/README.md");
    String updated = BugTable.update(Files.readString(page), KnownBug.all(tester.root()), mutants);
    GeneratedFile.check(page, updated, "raftctl.mutants.table");
  }

  @Test
  void tableHasMutantsOrTheReasonWhyABugCannotExist() throws IOException {
    List<KnownBug> bugs =
        KnownBug.parse(
            """
            bug 1
            A sample.
            seen in: one#1
            effect: none

            bug 2
            Another one.
            seen in: two#2, three#3
            effect: stale reads
            cannot exist: there are no reads
            """);
    String page = "Text.\n\n| # | old |\n|---|---|\n| 1 | x |\n\nMore text.\n";
    Mutant sample = electionWithout("  private final RaftState state;\n");
    assertThat(BugTable.update(page, bugs, List.of(sample)))
        .isEqualTo(
            """
            Text.

            | # | bug | seen in | effect | mutants |
            |---|---|---|---|---|
            | 1 | A sample. | one#1 | none | `01-sample` |
            | 2 | Another one. | two#2, three#3 | stale reads | cannot exist: there are no reads |

            More text.
            """);
    assertThatThrownBy(() -> BugTable.update("Text.\n", bugs, List.of()))
        .hasMessageContaining("no table");
  }

  @Test
  void invalidBugIsRefused() {
    String first = "bug 1\nA sample.\nseen in: one#1\neffect: none\n";
    assertThat(KnownBug.parse(first)).hasSize(1);
    assertThatThrownBy(() -> KnownBug.parse(first + "\n" + first))
        .hasMessageContaining("bug 1 in the place of bug 2");
    assertThatThrownBy(() -> KnownBug.parse(first.replace("effect: none\n", "")))
        .hasMessageContaining("invalid paragraph:\nbug 1");
  }

  @Test
  void replacedTextMustOccurExactlyOnce() {
    assertThatThrownBy(() -> electionWithout("  private final Clock clock;\n"))
        .hasMessageContaining("sample.txt does not apply any more")
        .hasMessageContaining(ELECTION);
    assertThatThrownBy(() -> electionWithout("    refuseReads(null);\n"))
        .hasMessageContaining("sample.txt is ambiguous");
  }

  @Test
  void invalidMutantFileIsRefused() {
    for (String text :
        List.of(
            "",
            "\nin a.java\n---- instead of\nx\n---- comes\n----\n",
            "A sentence.\n",
            "A sentence.\n\nin a.java\n---- instead of\nx\n---- comes\n",
            "A sentence.\n\n---- instead of\nx\n---- comes\n----\n",
            """
            A sentence.
            Another one.

            in a.java
            ---- instead of
            x
            ---- comes
            ----
            """)) {
      assertThatThrownBy(() -> Mutant.parse("01-sample", text))
          .as(text)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("01-sample");
    }
    String valid = "A sentence.\n\nin a.java\n---- instead of\nx\n---- comes\n----\n";
    assertThat(Mutant.parse("01a-sample", valid).bug()).isEqualTo(1);
    assertThatThrownBy(() -> Mutant.parse("sample", valid))
        .hasMessageContaining("sample is not a name");
  }

  /// A mutant without an effect must survive, and a real bug must be caught.
  @Test
  @LongRun
  void testerCatchesOnlyBugs(@TempDir Path folder) throws Exception {
    MutantTester own = new MutantTester(tester.root(), folder, tester.classPath(), tester.limit());
    List<Check> paper =
        List.of(new Check("paper tests", List.of("io.raftctl.raft.RaftPaperTest"), 0));
    Mutant forgetful = electionWithout("      state.vote = request.from();\n");
    assertThat(own.test(forgetful, paper))
        .isInstanceOfSatisfying(
            MutantResult.Caught.class,
            caught -> {
              assertThat(caught.check()).isEqualTo("paper tests");
              assertThat(caught.what()).startsWith("RaftPaperTest.");
            });
    Mutant silent = electionWithout("/// Elections: terms, votes and the change of roles");
    assertThat(own.test(silent, paper)).isEqualTo(new MutantResult.Survived());
    Mutant nonsense = electionWithout("  private final RaftState state;\n");
    assertThat(own.test(nonsense, paper))
        .isInstanceOfSatisfying(
            MutantResult.Broken.class,
            broken -> assertThat(broken.why()).contains("does not compile"));
  }

  @Test
  @LongRun
  void classesOfAnEarlierRunAreNotUsed(@TempDir Path folder) throws Exception {
    MutantTester own = new MutantTester(tester.root(), folder, tester.classPath(), tester.limit());
    Mutant silent = electionWithout("/// Elections: terms, votes and the change of roles");
    Path classes = folder.resolve(silent.name()).resolve("classes/io/raftctl");
    Path old = Files.createDirectories(classes.resolve("old")).resolve("Old.class");
    Files.createFile(old);

    assertThat(own.test(silent, List.of())).isEqualTo(new MutantResult.Survived());
    assertThat(classes.resolve("raft/Election.class")).exists();
    assertThat(old).doesNotExist();
  }

  @Test
  void outputWithoutAVerdictIsQuoted() {
    assertThat(MutantResult.in("Error:\tno main class\n"))
        .isEqualTo(new MutantResult.Broken("no verdict in the output: Error: no main class"));
  }

  /// The bug is a leader that knows no peers, and so commits without them.
  @Test
  @Soak
  void simulatorCatchesOnlyBugs(@TempDir Path folder) throws Exception {
    MutantTester own = new MutantTester(tester.root(), folder, tester.classPath(), tester.limit());
    List<Check> simulator = List.of(new Check(Check.SIMULATOR, List.of(), 2));
    Mutant alone = electionWithout("      leader.peers.put(peer, progressFrom(first));\n");
    assertThat(own.test(alone, simulator))
        .isInstanceOfSatisfying(
            MutantResult.Caught.class,
            caught -> {
              assertThat(caught.check()).isEqualTo(Check.SIMULATOR);
              assertThat(caught.what()).startsWith("seed ");
            });
    Mutant silent = electionWithout("/// Elections: terms, votes and the change of roles");
    assertThat(own.test(silent, simulator)).isEqualTo(new MutantResult.Survived());
  }

  @Test
  void checkIsParsedBackFromItsArgument() {
    Stream.of(new Check("unit tests", List.of("a.B", "a.C"), 0), new Check("x", List.of(), 300))
        .forEach(check -> assertThat(Check.parse(check.argument())).isEqualTo(check));
  }

  /// A mutant that removes `text` from `Election.java`. If `text` has no line break at its end, the
  /// mutant removes the first line that begins with it.
  private Mutant electionWithout(String text) throws IOException {
    String was = text;
    if (!text.endsWith("\n")) {
      Path file = tester.root().resolve("src/main/java").resolve(ELECTION);
      was =
          Files.readAllLines(file).stream()
                  .filter(line -> line.startsWith(text))
                  .findFirst()
                  .orElseThrow()
              + "\n";
    }
    Mutant mutant =
        Mutant.parse(
            "01-sample",
            "A sample.\n\nin " + ELECTION + "\n---- instead of\n" + was + "---- comes\n----\n");
    mutant.apply(tester.root());
    return mutant;
  }
}
