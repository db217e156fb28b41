package io.raftctl.cli.learn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.learn.LessonResult.Outcome;
import io.raftctl.cli.local.PageOpener;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.TextInput;
import io.raftctl.lab.learn.Course;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.LessonReader;
import io.raftctl.lab.learn.PlayedLesson;
import io.raftctl.lab.repl.LineEditor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `learn`: lessons about Raft on a simulated cluster.
public final class LearnCommand extends Subcommand {
  private static final String LIST_HINT = "'raftctl learn ls' lists the lessons";

  private final OptionSpec taskOnly = syntax.flag("--task", "Begin with the task of the lesson.");
  private final OptionSpec open =
      syntax.flag("--open", "Show the course or the lesson in a browser.");
  private final OptionSpec pages =
      syntax.option("--pages", "DIR", "Write the course or the lesson as offline pages.");
  private final PositionalParamSpec first =
      syntax.name(
          "0", "0..1", "LESSON", "A name or a file, or ls or show (default: the next lesson).");
  private final PositionalParamSpec second =
      syntax.name("1", "0..1", "LESSON", "With show: the lesson whose file is printed.");

  @Override
  protected String help() {
    return """
    Learn Raft in short lessons, by breaking its rules.

    A lesson describes a situation, asks for your prediction, and runs a simulated
    cluster. Then it repeats the story without one rule of Raft, and ends with a
    task for you. Without a name, it continues where you left off. Answers can come from
    standard input. Exit code 1 means that this input did not finish the lesson.
    -o json prints your answers and the outcome of the task. The lesson then
    appears on standard error, if that is a terminal.
    docs/learn/lessons.md says how to write a lesson.

    Examples:
      raftctl learn
      raftctl learn ls
      raftctl learn figure-8
      raftctl learn --open
      raftctl learn --pages course
      raftctl learn show reads > mine.raft; raftctl learn mine.raft
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Progress progress = new Progress(report.console().env());
    String name = first.getValue();
    String shown = second.getValue();
    if ("show".equals(name) != (shown != null)) {
      return report.misused("name one lesson, as in 'learn NAME' or 'learn show NAME'", LIST_HINT);
    }
    if (Options.isSet(open) || pages.getValue() != null) {
      return shown != null || "ls".equals(name) || Options.isSet(taskOnly)
          ? report.misused(
              "ls, show and --task are for the terminal", "leave out --open and --pages")
          : writePages(report, name);
    }
    if (shown != null) {
      report.console().out().print(text(shown, report.console()));
      return ExitCode.DONE;
    }
    if ("ls".equals(name)) {
      return list(report, progress);
    }
    String next = name != null ? name : progress.next();
    if (next == null) {
      screen(report).println("You have finished all lessons. 'raftctl learn NAME' repeats one:");
      return list(report, progress);
    }
    boolean atTask = Options.isSet(taskOnly) || (name == null && progress.isAtTask(next));
    return teach(report, next, atTask, progress);
  }

  /// @param name null for the whole course
  private ExitCode writePages(Report report, @Nullable String name) throws IOException {
    PageOpener opener = new PageOpener(report.console().env());
    boolean isKept = pages.getValue() != null;
    LessonPages writer =
        new LessonPages(report, Options.valueOr(pages, opener.folder().toString()), isKept);
    Path file;
    if (name == null) {
      file = writer.writeCourse();
    } else if (!isKept && Course.NAMES.contains(name)) { // The student may go on to the next one.
      file = writer.writeCourse().resolveSibling(LessonPages.file(name));
    } else {
      file = writer.write(LessonReader.read(name, text(name, report.console())));
    }
    if (Options.isSet(open)) {
      opener.open(file);
      report.print(Problem.oneLine("opened " + file), JsonData.of("opened", file.toString()));
    }
    return ExitCode.DONE;
  }

  private static ExitCode list(Report report, Progress progress) throws IOException {
    for (String name : Course.NAMES) {
      Lesson lesson = Course.lesson(name);
      int number = Course.NAMES.indexOf(name) + 1;
      boolean isDone = progress.isDone(name);
      Outcome task = progress.outcome(name);
      String mark = isDone ? "done" : task == Outcome.SKIPPED ? task.word() : "";
      report.print(
          "%2d  %-17s%-9s%s".formatted(number, name, mark, lesson.title()),
          JsonData.of("name", name)
              .and("title", lesson.title())
              .and("rule", Objects.requireNonNull(lesson.rule()).word())
              .and("done", isDone)
              .and("task", task.word()));
    }
    return ExitCode.DONE;
  }

  /// The text of the lesson with this name, or else of the file.
  private static String text(String name, Console console) {
    String missing = "there is no lesson and no file '" + name + "'";
    return Optional.ofNullable(Course.text(name))
        .or(() -> TextInput.find(name, console))
        .orElseThrow(() -> ClusterException.usage(missing, LIST_HINT));
  }

  private static ExitCode teach(Report report, String name, boolean atTask, Progress progress)
      throws IOException {
    Console console = report.console().writing(screen(report), report.console().err());
    Lesson lesson = LessonReader.read(name, text(name, console));
    if (atTask && lesson.task() == null) {
      return report.misused(name + " has no task", "leave out --task");
    }
    PlayedLesson played = PlayedLesson.of(lesson, false);
    int number = Course.NAMES.indexOf(name) + 1;
    String place = number == 0 ? "" : "Lesson %d of %d: ".formatted(number, Course.NAMES.size());
    boolean isTerminal = console.isTerminal();
    LessonResult result = new LessonResult();
    try (LineEditor editor = isTerminal ? LineEditor.open() : null) {
      LessonDialogue.Input input = editor == null ? echoed(console, report.json()) : editor::next;
      LessonDialogue dialogue = new LessonDialogue(console, input, isTerminal, result);
      if (!atTask) {
        dialogue.tellStory(place + lesson.title(), played);
      }
      if (lesson.task() != null) {
        if (number > 0) {
          progress.finishStory(name);
        }
        dialogue.setTask(lesson, lesson.task());
      }
    } catch (LessonDialogue.Left left) {
      console.out().println();
      if (console.isTyped()) {
        return ExitCode.DONE;
      }
      // The result in JSON says that the task is open.
      return left.hasQuit() && report.json()
          ? ExitCode.NEGATIVE
          : report.negative(
              NegativeCode.UNFINISHED,
              String.valueOf(left.getMessage()),
              "give a line for each question, and the lines of the task or 'skip'");
    } finally {
      if (report.json()) {
        report.line(result.json(lesson));
      }
    }
    if (number > 0) {
      progress.finishTask(name, result.outcome);
      console.out().println(nextStep(progress));
    }
    return ExitCode.DONE;
  }

  private static String nextStep(Progress progress) {
    String next = progress.next();
    return next == null
        ? "You have finished all lessons."
        : "Next: 'raftctl learn' %s '%s'."
            .formatted(
                progress.isAtTask(next) ? "returns to the task of" : "begins the lesson", next);
  }

  /// The stream for the text that the student reads. With `-o json`, the output is for the result.
  private static PrintStream screen(Report report) {
    Console console = report.console();
    if (!report.json()) {
      return console.out();
    }
    return console.isTerminal() || console.isWatched()
        ? console.err()
        : new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
  }

  /// Reads the lines of a pipe or a file, and prints them, so that the output reads as a dialogue.
  ///
  /// @param isOnTerminal whether a line that is typed after its prompt is on the screen already
  private static LessonDialogue.Input echoed(Console console, boolean isOnTerminal) {
    BufferedReader lines = TextInput.lines(console.in());
    return prompt -> {
      boolean isTyped = isOnTerminal && !lines.ready();
      console.out().append(prompt).flush();
      String line = lines.readLine();
      console.out().append(line == null || isTyped ? "" : Problem.oneLine(line) + "\n");
      return line;
    };
  }
}
