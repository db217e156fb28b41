package io.raftctl.cli.learn;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.lab.learn.Course;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.Lesson.Question;
import io.raftctl.lab.learn.PlayedLesson;
import io.raftctl.lab.learn.Story;
import io.raftctl.lab.simulation.fault.Harm;
import io.raftctl.testing.Browser;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/// The pages of lessons and of runs without a rule, in a real browser.
@Slow
@LongRun
class LessonBrowserTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)></script><b class=made>";

  /// Node 1 holds an entry that will be replaced. The command after the question takes no time.
  private static final String OWN_LESSON =
      """
      # MARKUP
      # It says MARKUP
      nodes 3
      features paper
      timeout 1
      wait converged
      partition 1 | 2 3
      send 1 put x 'MARKUP'
      timeout 2
      sleep 50ms
      ask Is MARKUP down?
      right Yes MARKUP
      when 1 down
      why Because MARKUP
      wrong No
      when not 1 down
      why Not MARKUP
      kill 1
      show
      reveal
      task Kill MARKUP
      nodes 3
      goal show
      when 1 down
      hint Try MARKUP
      solution kill 1
      """
          .replace("MARKUP", MARKUP);

  private static Browser browser;

  @TempDir Path folder;

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @AfterEach
  void consoleIsEmpty() {
    assertThat(browser.consoleWarnings()).isEmpty();
  }

  private Shell.Run run(ExitCode expected, String... words) {
    Shell.Run run = new Shell(InputStream.nullInputStream(), Map.of(), folder).run(words);
    assertThat(run.code()).as(run.err()).isEqualTo(expected);
    return run;
  }

  private void open(String page) {
    browser.open(folder.resolve(page).toUri().toString());
  }

  private static void click(String link) {
    browser.driver().findElement(By.linkText(link)).click();
  }

  private static String told() {
    return (String) browser.run("return byId('told').textContent");
  }

  private static boolean shows(String id) {
    return browser.run("return byId(arguments[0]).checkVisibility()", id).equals(true);
  }

  @Test
  void lessonsArePlayedWithRightAndWrongAnswers() throws Exception {
    run(ExitCode.DONE, "learn", "--pages", "course");
    open("course/index.html");
    assertThat(browser.driver().findElements(By.tagName("a"))).hasSameSizeAs(Course.NAMES);
    click(Course.lesson(Course.NAMES.getFirst()).title());
    for (String name : Course.NAMES) {
      PlayedLesson played = PlayedLesson.of(Course.lesson(name), false);
      int number = Course.NAMES.indexOf(name);
      play(played, number % 2 == 0);
      if (number < Depth.count(1, Course.NAMES.size())) {
        browser.driver().findElement(By.id("again")).click();
        play(played, number % 2 != 0);
      }
      assertThat(shows("following")).isEqualTo(!name.equals(Course.NAMES.getLast()));
      click(shows("following") ? "Next lesson" : "All lessons");
    }
    browser.awaitText("h1", "Learn Raft");
  }

  @Test
  void linkLeadsToItsMomentOfALesson() {
    run(ExitCode.DONE, "learn", "--pages", "course");
    browser.open(
        folder.resolve("course/" + Course.NAMES.getFirst() + ".html").toUri() + "#t=0.100000");

    browser.awaitText("#clock", "0.1000 s of");
  }

  /// Reads a page to its end, and compares its texts with those for the terminal.
  private static void play(PlayedLesson played, boolean isRight) {
    Lesson lesson = played.lesson();
    StringBuilder read = new StringBuilder();
    for (Question question : lesson.questions()) {
      read.append(readOn());
      List<String> reasons = question.choices().stream().map(Lesson.Choice::reason).toList();
      assertThat(told()).contains(question.text()).doesNotContain(reasons);
      int chosen = (question.right() + (isRight ? 0 : 1)) % reasons.size();
      browser.press(Character.toString('a' + chosen));
      assertThat(told()).contains(reasons.get(chosen), reasons.get(question.right()));
      assertThat(browser.driver().findElements(By.className("wrong"))).hasSize(isRight ? 0 : 1);
    }
    read.append(readOn());
    Story broken = Objects.requireNonNull(played.broken());
    Harm harm = Objects.requireNonNull(broken.harm());
    Lesson.Task task = Objects.requireNonNull(lesson.task());
    int count = lesson.questions().size();
    assertThat(read)
        .containsSubsequence(texts(played.story().steps()))
        .containsSubsequence(texts(broken.steps()))
        .containsSubsequence(
            "You predicted %d of %d".formatted(isRight ? count : 0, count),
            harm.text(),
            harm.property(),
            harm.prevention(),
            task.text(),
            "raftctl learn " + lesson.source() + " --task",
            String.join("\n", task.solution()));
  }

  /// Continues up to a question or to the end, and returns the texts on the way.
  private static Object readOn() {
    return browser.run(
        """
        let text = byId('told').textContent;
        while (!byId('onward').disabled && !byId('onward').hidden) {
          byId('onward').click();
          text += byId('told').textContent;
        }
        return text;
        """);
  }

  private static List<String> texts(List<Story.Step> steps) {
    return steps.stream()
        .filter(Story.Says.class::isInstance)
        .map(step -> ((Story.Says) step).text())
        .toList();
  }

  private void openOwnLesson() throws Exception {
    Files.writeString(folder.resolve("it's.raft"), OWN_LESSON);
    run(ExitCode.DONE, "learn", "it's.raft", "--pages", ".");
    open("it's.html");
  }

  @Test
  void openQuestionWaitsAndIsNotAnswered() throws Exception {
    openOwnLesson();
    browser.press(Keys.ENTER, "n", Keys.END);
    browser.awaitText("#logs tr:nth-child(3)", "leader");

    assertThat(told()).contains("Is " + MARKUP + " down?").doesNotContain("Because");
    assertThat(browser.run("return [run.head.nodes[1].up, byId('logs').querySelector('.rival')]"))
        .isEqualTo(Arrays.asList(true, null));
    assertThat(List.of("card", "sentence", "aside")).noneMatch(LessonBrowserTest::shows);
    String statesRules = "return run.moments.some(it => it.rule)";
    assertThat(browser.run(statesRules)).isEqualTo(false);

    browser.press("a");
    browser.awaitText("#card", "Node 1 stops");
    browser.awaitText("#logs .rival", "x=");
    assertThat(browser.run(statesRules)).isEqualTo(true);
    browser.press("p", "b", "n"); // An answer cannot be changed.
    assertThat(told()).contains("You predicted 1 of 1");
  }

  @Test
  void answersSurviveAReloadUntilTheStudentStartsAgain() throws Exception {
    openOwnLesson();
    browser.press("b");
    browser.driver().navigate().refresh();
    assertThat(told()).contains("Wrong: b)", "You predicted 0 of 1");

    browser.driver().findElement(By.id("again")).click();
    browser.driver().navigate().refresh();
    browser.press("a");
    assertThat(told()).contains("You predicted 1 of 1");
  }

  @Test
  void changedQuestionIsAskedAgain() throws Exception {
    openOwnLesson();
    browser.press("b");
    Files.writeString(folder.resolve("it's.raft"), OWN_LESSON.replace("down?", "dead?"));
    run(ExitCode.DONE, "learn", "it's.raft", "--pages", ".");
    browser.driver().navigate().refresh();

    assertThat(told()).contains("dead?").doesNotContain("You predicted");
  }

  @Test
  void logsCoverNoButtonOnAPhone() {
    run(ExitCode.DONE, "learn", "figure-8", "--pages", ".");
    run(ExitCode.DONE, "scenario", "run", "figure-8", "--report", "run.html");
    String covered =
        """
        const covered = new Set();
        for (let top = 0; top < document.body.scrollHeight; top += 10) {
          scrollTo({top});
          for (const button of (byId('turn') ?? document.querySelector('nav')).children) {
            const {x, y, width, height} = button.getBoundingClientRect();
            const above = document.elementFromPoint(x + width / 2, y + height / 2);
            if (width && !button.parentNode.contains(above)) covered.add(button.textContent);
          }
        }
        return [...covered];
        """;
    browser
        .driver()
        .executeCdpCommand(
            "Emulation.setDeviceMetricsOverride",
            Map.of("width", 360, "height", 640, "deviceScaleFactor", 1, "mobile", true));
    try {
      for (String page : List.of("figure-8.html", "run.html")) {
        open(page);
        browser.press(Keys.END);
        browser.awaitText("#logs", "no-op");
        assertThat(browser.run(covered)).as(page).isEqualTo(List.of());
      }
    } finally {
      browser.driver().executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
    }
  }

  @Test
  void textOfATeacherStaysText() throws Exception {
    openOwnLesson();
    String made = "return document.querySelectorAll('img, .made').length";

    browser.awaitText("#topic", MARKUP);
    browser.awaitText("#told", "It says " + MARKUP);
    assertThat(browser.run(made)).isEqualTo(0L);
    browser.press("b");
    browser.awaitText("#told .wrong", "Not " + MARKUP);
    assertThat(browser.run(made)).isEqualTo(0L);
    browser.press(Keys.ENTER);
    browser.awaitText("#told", "raftctl learn 'it'\\''s.raft' --task");
    assertThat(browser.driver().findElement(By.id("told")).getText()).doesNotContain("Try ");
    browser.run("document.querySelector('#told > details > summary').focus()");
    browser.press(Keys.SPACE);
    browser.awaitText("#told", "Try " + MARKUP);
    assertThat(browser.run(made)).isEqualTo(0L);
  }

  @Test
  void spaceRepeatsOnlyTheLastStep() {
    run(ExitCode.DONE, "learn", "figure-8", "--pages", ".");
    open("figure-8.html");
    String script =
        """
        const endOfFirst = run.end;
        for (const key of ['n', 'End', ' ']) keys[key]();
        return player.playing && player.time === endOfFirst && run.end > endOfFirst;
        """;

    assertThat(browser.run(script)).isEqualTo(true);
  }

  @Test
  void switchFlipsTheRunsWhereTheyPart() {
    String[] words = {
      "scenario",
      "run",
      "figure-8",
      "--without",
      "own-term-commit",
      "--report",
      "run.html",
      "-o",
      "json"
    };
    Map<String, Object> harm = run(ExitCode.NEGATIVE, words).json();
    open("run.html");
    String state = "return [player.time, run.worldAt(player.time).committed]";

    for (String field : List.of("harm", "property", "cause")) {
      browser.awaitText(".harm", String.valueOf(harm.get(field)));
    }
    List<?> without = (List<?>) browser.run(state);
    browser.press("r");
    browser.awaitText(".switch [aria-pressed=true]", "With the rule");
    List<?> with = (List<?>) browser.run(state);

    assertThat(with.getFirst())
        .isEqualTo(without.getFirst())
        .hasToString("" + harm.get("causeMicros"));
    assertThat((Long) with.getLast()).isLessThan((Long) without.getLast());
  }
}
