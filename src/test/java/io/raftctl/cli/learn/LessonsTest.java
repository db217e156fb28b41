package io.raftctl.cli.learn;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.lab.Named;
import io.raftctl.lab.learn.Course;
import io.raftctl.lab.learn.Glossary;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.Lesson.Choice;
import io.raftctl.lab.learn.Lesson.Question;
import io.raftctl.lab.learn.Story;
import io.raftctl.lab.page.StoryPage;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The course in a terminal, with the answers on standard input.
@CpuBound
class LessonsTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));

  @TempDir private Path folder;

  static List<String> names() {
    return Course.NAMES;
  }

  private Run run(List<String> input, String... arguments) {
    return new Shell(
            InputStream.nullInputStream(), Map.of("XDG_STATE_HOME", folder.toString()), folder)
        .reading(String.join("\n", input))
        .run(arguments);
  }

  /// The output without the line breaks of paragraphs.
  private static String text(Run run) {
    return run.out().replaceAll("\\s+", " ");
  }

  private static String letter(int position) {
    return Character.toString('a' + position);
  }

  private static List<String> rightAnswers(Lesson lesson) {
    return new ArrayList<>(lesson.questions().stream().map(it -> letter(it.right())).toList());
  }

  @ParameterizedTest
  @MethodSource("names")
  @LongRun
  void rightAnswersAndTheSolutionFinishTheLesson(String name) throws Exception {
    Lesson lesson = Course.lesson(name);
    List<String> input = rightAnswers(lesson);
    input.addAll(lesson.task().solution());

    Run run = run(input, "learn", name);

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out().lines()).allMatch(line -> line.length() <= 80);
    int questions = lesson.questions().size();
    assertThat(questions).isGreaterThan(1);
    assertThat(text(run))
        .contains("You predicted %d of %1$d".formatted(questions))
        .containsSubsequence("without the rule '" + lesson.rule().word(), "Harm: ", "Solved.");
  }

  @ParameterizedTest
  @MethodSource("names")
  @LongRun
  void eachWrongAnswerGetsItsOwnReason(String name) throws Exception {
    List<Question> questions = Course.lesson(name).questions();
    int rounds = questions.stream().mapToInt(it -> it.choices().size() - 1).max().orElseThrow();
    for (int round = 0; round < rounds; round++) {
      List<String> input = new ArrayList<>();
      List<String> reasons = new ArrayList<>();
      for (Question question : questions) {
        List<Choice> wrong = question.choices().stream().filter(it -> !it.isRight()).toList();
        Choice chosen = wrong.get(round % wrong.size());
        input.add(letter(question.choices().indexOf(chosen)));
        reasons.add(chosen.reason());
        reasons.add(question.choices().get(question.right()).reason());
      }
      input.add("skip");

      Run run = run(input, "learn", name);

      assertThat(text(run)).containsSubsequence(reasons).contains("You predicted 0 of");
      assertThat(run.out()).doesNotContain("Solved.");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pre-vote             | was deposed at                | began term 2
          timer-reset          | starts no election            | for a message of term 2
          reply-term           | were both elected in term 3   | node 3 had given in term 2
          match-index          | x=paid was acknowledged at    | matchIndex for node 2 to 3
          commit-minimum       | applies x=lost as entry 3     | matched only up to entry 1
          stored-vote          | were both elected in term     | had erased its vote for node 1
          truncate-at-conflict | x=paid was acknowledged at    | node 2 got a late message
          majority-commit      | x=paid was acknowledged at    | node 1 committed entry 3
          log-matching         | both have entry 4 of term 3   | node 1 accepted entries
          up-to-date-vote      | x=paid was acknowledged at    | node 3 voted for node 1
          own-term-commit      | x=paid was acknowledged at    | copies of entry 2 of term 1
          read-quorum          | answered 'get x' with 'new'   | node 1 answered a read
          sessions             | is applied twice              | took a retry for a new request
          install-snapshot     | never gets entries 2 to 41    | sent node 3 no snapshot
          joint-consensus      | x=paid was acknowledged at    | node 1 changed the voters
          """)
  @LongRun
  void storyPassesWithItsRuleAndDoesHarmWithoutIt(String rule, String harm, String cause)
      throws Exception {
    String name = Course.NAMES.get(Named.words(Rule.values()).indexOf(rule));
    Files.writeString(folder.resolve("mine.raft"), run(List.of(), "learn", "show", name).out());

    Run with = run(List.of(), "scenario", "run", "mine.raft");
    Run without = run(List.of(), "scenario", "run", "mine.raft", "--without", rule, "-o", "json");

    assertThat(with.code()).as(with.err()).isEqualTo(ExitCode.DONE);
    assertThat(without.code()).isEqualTo(ExitCode.NEGATIVE);
    JsonObject verdict = JsonParser.object().from(without.out());
    assertThat(verdict.getString("harm")).contains(harm);
    assertThat(verdict.getString("cause")).contains(cause);
    assertThat(verdict.getLong("causeMicros")).isBetween(1L, verdict.getLong("harmMicros"));
  }

  @Test
  void storyThatDoesNotNeedTheRuleDoesNoHarm() {
    Run run = run(List.of(), "scenario", "run", "split-vote", "--without", "own-term-commit");

    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).contains("> cut 1 4", "No harm");
  }

  @Test
  void quitIsNotReportedAsTheEndOfTheInput() throws Exception {
    Run left = run(List.of("quit"), "learn", "-o", "json");

    assertThat(left.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(left.out()).contains("\"task\":\"open\"");
    assertThat(left.err()).isEmpty();
    assertThat(run(List.of("quit"), "learn").err()).contains("you have left the lesson");
  }

  @Test
  void learnGoesOnWhereTheStudentWas() throws Exception {
    Lesson first = Course.lesson(Course.NAMES.getFirst());

    Run left = run(rightAnswers(first), "learn");
    assertThat(left.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(left.out()).startsWith("Lesson 1 of");

    assertThat(run(first.task().solution(), "learn").out())
        .startsWith("Your task")
        .contains("Solved.");
    assertThat(run(List.of(), "learn").out()).startsWith("Lesson 2 of");
    assertThat(run(List.of(), "learn", "ls").out().lines())
        .filteredOn(line -> line.contains(" done "))
        .singleElement()
        .asString()
        .contains(first.title());
  }

  @Test
  void taskHasHintsAndUndoAndRefusesShortcuts() throws Exception {
    Lesson.Task task = Course.lesson("log-repair").task();
    List<String> input =
        new ArrayList<>(List.of("hint", "leader transfer 1", "kill 2 3", "kill 9"));
    input.addAll(List.of("undo", "undo"));
    input.addAll(task.solution());

    Run run = run(input, "learn", "log-repair", "--task");

    assertThat(text(run))
        .containsSubsequence(
            task.hints().getFirst(),
            "this task has no 'leader'",
            "2 down",
            "undone: kill 2 3",
            "2 follower",
            "nothing to undo",
            "Solved.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '/',
      textBlock =
          """
          split-votes / true  / partition 1 5 | 2 3 | 4; timeout 1 2; sleep 10ms
          replication / true  / partition 1 2 3 | 4 5; put x b; put x a
          members     / false / member remove 3 4 5; kill 3; put x a
          members     / true  / member remove 5; member remove 4; kill 3; put x a
          retries     / true  / partition 2 3 4 | 1 5; timeout 2; incr n
          retries     / false / incr n; incr n; heal; sleep 1s
          retries     / false / heal; timeout 2; sleep 1s
          old-replies / true  / cut 2 3 > 1; timeout 1; sleep 10ms; timeout 1
          match-index / false / send 1 put x a; sleep 10ms
          figure-8    / false / sleep 10
          """)
  @LongRun
  void taskIsJudgedByTheClusterAndNotByItsSolution(String name, boolean solves, String lines) {
    Run run = run(List.of(lines.split("; ", -1)), "learn", name, "--task");

    assertThat(run.out().contains("Solved.")).as(run.out()).isEqualTo(solves);
  }

  @Test
  void jsonHasEachAnswerAndTheWorkOnTheTask() throws Exception {
    Run run =
        run(
            List.of(
                "a", "a", "hint", "kill 2", "undo", "solution", "heal", "timeout 1", "sleep 20ms"),
            "learn",
            "log-repair",
            "-o",
            "json");

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).hasLineCount(1);
    List<Question> asked = Course.lesson("log-repair").questions();
    assertThat(run.json())
        .containsEntry("name", "log-repair")
        .containsEntry(
            "questions",
            List.of(
                Map.of("question", asked.get(0).text(), "answer", "a", "right", true),
                Map.of("question", asked.get(1).text(), "answer", "a", "right", false)))
        .containsEntry("task", "solved")
        .containsEntry("commands", List.of("heal", "timeout 1", "sleep 20ms"))
        .containsEntry("hints", 1)
        .containsEntry("sawSolution", true);
  }

  @Test
  void jsonOfAnUnfinishedLessonHasTheAnswersSoFar() {
    Run run = run(List.of("b"), "learn", "log-repair", "-o", "json");

    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.json()).containsEntry("task", "open");
    assertThat(run.out()).containsSubsequence("\"answer\":\"b\"", "\"answer\":null");
  }

  @Test
  void skippedTaskIsNotDoneAndReturnsAfterTheOtherLessons() throws Exception {
    assertThat(run(List.of("skip"), "learn", "--task", "-o", "json").json())
        .containsEntry("task", "skipped");
    String list = run(List.of(), "learn", "ls").out();
    assertThat(list).containsPattern("elections +skipped").doesNotContain("done");
    assertThat(list.lines()).allMatch(line -> line.length() <= 80);
    assertThat(run(List.of(), "learn").out()).startsWith("Lesson 2 of");

    Progress progress = new Progress(Map.of("XDG_STATE_HOME", folder.toString()));
    Course.NAMES.stream()
        .skip(1)
        .forEach(name -> progress.finishTask(name, LessonResult.Outcome.SOLVED));
    assertThat(run(Course.lesson("elections").task().solution(), "learn").out())
        .startsWith("Your task")
        .contains("You have finished all lessons.");
    run(List.of("skip"), "learn", "elections", "--task");
    assertThat(run(List.of(), "learn", "-o", "json").out().lines())
        .hasSameSizeAs(Course.NAMES)
        .allMatch(line -> line.endsWith("\"done\":true,\"task\":\"solved\"}"));
  }

  @Test
  void lessonThatAnEarlierReleaseFinishedStaysDone() throws Exception {
    Path file = Files.createDirectory(folder.resolve("raftctl")).resolve("lessons");
    Files.writeString(file, "elections story\nelections done\n");

    assertThat(run(List.of(), "learn", "ls", "-o", "json").out())
        .containsOnlyOnce("\"done\":true,\"task\":\"unknown\"");
    assertThat(run(List.of(), "learn").out()).startsWith("Lesson 2 of");
  }

  @Test
  void explainDescribesTheClusterOfATask() {
    Run run =
        run(
            List.of(
                "help",
                "timeout 3",
                "sleep 10ms",
                "explain node 3",
                "undo",
                "undo",
                "explain node 3",
                "explain",
                "explain index 9",
                "explain why"),
            "learn",
            "who-may-lead",
            "--task");

    assertThat(text(run))
        .containsSubsequence(
            "Node 3: candidate", "Node 3: follower", "no log has an entry 9", "usage: explain");
    assertThat(run.out().lines()).allMatch(line -> line.length() <= 80);
  }

  @Test
  void wideTableIsSplitAndLongWordsAreBroken() throws Exception {
    String word = "q".repeat(100);
    Files.writeString(
        folder.resolve("wide.raft"),
        """
        # %s
        bookkeeping off
        put x %1$s
        get x
        repeat 5 put colour turquoise{}
        wait converged
        show
        """
            .formatted(word));

    String out = run(List.of(), "learn", "wide.raft").out();

    assertThat(out.lines()).allMatch(line -> line.length() <= 80);
    assertThat(out.replaceAll("\\s", "")).containsSubsequence(word, word, word);
    for (int entry = 1; entry <= 5; entry++) {
      assertThat(out).containsPattern("(?m)^ +3 .*\\[t1 colour=turquoise" + entry + "]");
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  @LongRun
  void onlyTheLastLessonHasPreCandidates(String name) throws Exception {
    String events =
        StoryPage.events(Story.play(Course.lesson(name), null, true, null).events()).toString();

    assertThat(events.contains("pre-candidate")).isEqualTo(name.equals(Course.NAMES.getLast()));
  }

  @Test
  void tasksOfRetriesAndMembersDoNotDictateTheirSteps() throws Exception {
    for (String name : List.of("retries", "members")) {
      assertThat(Course.lesson(name).task().text())
          .doesNotContain("kill", "remove", "send", "timeout");
    }
  }

  @Test
  void jointEntryWithOneMajorityIsNotCommitted() {
    assertThat(text(run(List.of("b", "a"), "learn", "members")))
        .contains("1 leader 1 1 [t1 no-op] (t1 voters 1,2,3,4,5+1,2,3)")
        .doesNotContain("[t1 voters 1,2,3,4,5+");
  }

  @Test
  void lessonsInTwoTerminalsKeepEachOthersProgress() {
    Map<String, String> env = Map.of("XDG_STATE_HOME", folder.toString());
    Progress one = new Progress(env);
    Progress other = new Progress(env);

    one.finishTask("reads", LessonResult.Outcome.SOLVED);
    other.finishTask("members", LessonResult.Outcome.SOLVED);

    assertThat(List.of("reads", "members")).allMatch(new Progress(env)::isDone);
  }

  @Test
  void laterGoalCountsOnlyAfterTheEarlierOne() {
    Run run =
        run(List.of("sleep 10ms", "timeout 2", "sleep 50ms"), "learn", "isolated-leader", "--task");

    assertThat(run.out()).doesNotContain("Solved.");
  }

  @Test
  void manualHasTheRulesTheHarmAndTheGlossaryThatCommandsPrint() throws Exception {
    String manual =
        Files.readString(Path.of(System.getProperty("raftctl.basedir"), "docs/learn/course.md"));

    for (String name : Course.NAMES) {
      Rule rule = Course.lesson(name).rule();
      assertThat(manual).contains("| `%s` | %s |".formatted(rule.word(), rule.harm()));
      assertThat(run(List.of(), "scenario", "ls").out())
          .containsSubsequence(rule.word(), rule.section(), name);
    }
    String harm =
        run(List.of(), "scenario", "run", "who-may-lead", "--without", "up-to-date-vote").out();
    assertThat(manual).contains(harm.substring(harm.indexOf("Harm:")));
    assertThat(run(List.of(), "help", "committed").out()).startsWith("commit ");
    assertThat(run(List.of(), "help", "up-to-date-vote").out()).contains("§5.4.1");
    for (Glossary.Word word : Glossary.all()) {
      assertThat(manual).contains("| %s | %s |".formatted(word.name(), word.meaning()));
      assertThat(text(run(List.of(), "help", word.name().toLowerCase(Locale.ROOT))))
          .contains(word.meaning());
    }
  }

  static List<String> releasedAnswers() throws IOException {
    return Files.readAllLines(BASE.resolve("src/test/resources/released-answers.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }

  /// Teachers keep files of answers.
  @ParameterizedTest
  @MethodSource("releasedAnswers")
  @LongRun
  void answersOfAReleaseStillSolveTheirLesson(String line) {
    String[] parts = line.split(": ", 2);

    Run run = run(List.of(parts[1].split("; ")), "learn", parts[0], "-o", "json");

    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).contains("\"task\":\"solved\"").doesNotContain("\"right\":false");
  }

  @Test
  void eachLessonHasReleasedAnswers() throws IOException {
    assertThat(releasedAnswers())
        .extracting(line -> line.split(": ", 2)[0])
        .containsAll(Course.NAMES);
  }

  @Test
  void corruptProgressDoesNotStopTheCourse() throws IOException {
    Path file = Files.createDirectories(folder.resolve("raftctl")).resolve("lessons");
    Files.write(file, new byte[] {(byte) 0xff, 0, '\n'});
    assertThat(run(List.of(), "learn", "ls").code()).isEqualTo(ExitCode.DONE);

    Files.writeString(file, "\n\0 done\nno-such-lesson done\n");
    assertThat(run(List.of("quit"), "learn").out()).contains("Lesson 1 of");
  }
}
