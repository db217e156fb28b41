package io.raftctl.cli.learn;

import static io.raftctl.cli.learn.LessonResult.letter;

import io.raftctl.cli.explain.ExplainCommand;
import io.raftctl.cli.scenario.StoryText;
import io.raftctl.cli.terminal.Console;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.Lesson.Choice;
import io.raftctl.lab.learn.Lesson.Question;
import io.raftctl.lab.learn.Lesson.Task;
import io.raftctl.lab.learn.PlayedLesson;
import io.raftctl.lab.learn.Story;
import io.raftctl.lab.learn.TaskAttempt;
import io.raftctl.lab.simulation.fault.Harm;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Tells a lesson at a terminal, and takes the student's answers and commands.
final class LessonDialogue {
  /// The lines that the student types.
  interface Input {
    /// @return null at the end of the input
    @Nullable String next(String prompt) throws IOException;
  }

  /// The student has left, or the input has ended.
  static final class Left extends Exception {
    private final boolean hasQuit;

    Left(boolean hasQuit) {
      super(hasQuit ? "you have left the lesson" : "the input ended before the lesson");
      this.hasQuit = hasQuit;
    }

    boolean hasQuit() {
      return hasQuit;
    }
  }

  private static final List<String> LEAVING = List.of("quit", "exit");

  private static final String LEGEND =
      "A line with > is a command to the simulated cluster. 'wait converged' waits until all logs"
          + " are equal and applied, and 'at 1' sends a request to node 1. In the tables, (t2 x=a)"
          + " is an entry of term 2 that sets x to a. It stands in [square brackets] while its node"
          + " knows that it is committed.";

  private static final String OWN_VERBS =
      "Also: explain, hint, undo, solution, skip and quit. 'help VERB' describes a command. Time"
          + " stands still until a command waits: try 'sleep 10ms'.";

  private static final String EXPLAIN_HELP =
      "'explain' says why the cluster is in its state. 'explain leader', 'explain node 2' and"
          + " 'explain index 3' do so for one part of it.";

  private final Console console;
  private final LessonResult result;
  private final PrintStream out;
  private final StoryText text;
  private final Input input;
  private final boolean pauses;

  /// @param pauses whether to wait for Enter before a new part, so that none scrolls away unread
  LessonDialogue(Console console, Input input, boolean pauses, LessonResult result) {
    this.console = console;
    this.result = result;
    this.out = console.out();
    this.text = new StoryText(out);
    this.input = input;
    this.pauses = pauses;
  }

  /// Tells the story with its questions, and then the part that differs without the rule.
  void tellStory(String heading, PlayedLesson played) throws IOException, Left {
    text.heading(heading);
    text.paragraph(LEGEND);
    int chosen = 0;
    int right = 0;
    for (Story.Step step : played.story().steps()) {
      switch (step) {
        case Story.Asks(_, Question question) -> chosen = ask(question);
        case Story.Reveals(_, Question question) -> right += reveal(question, chosen) ? 1 : 0;
        case Story.Says _, Story.Runs _ -> text.step(step);
      }
    }
    int questions = played.lesson().questions().size();
    if (questions > 0) {
      text.paragraph("You predicted %d of %d outcomes.".formatted(right, questions));
    }
    Story broken = played.broken();
    Harm harm = broken == null ? null : broken.harm();
    if (broken != null && harm != null) {
      pause();
      text.heading("The same story without the rule '" + harm.rule().word() + "'");
      broken.steps().stream().skip(broken.sharedSteps()).forEach(text::step);
      text.harm(harm);
      out.println();
    }
    pause();
  }

  private int ask(Question question) throws IOException, Left {
    text.item("? ", question.text());
    List<String> letters = new ArrayList<>();
    for (Choice choice : question.choices()) {
      letters.add(letter(letters.size()));
      text.item("  " + letters.getLast() + ") ", choice.text());
    }
    String prompt = "Your prediction (" + String.join(", ", letters) + "): ";
    while (true) {
      String typed = read(prompt).toLowerCase(Locale.ROOT).replace(")", "");
      if (letters.contains(typed)) {
        out.println();
        result.answers.add(typed);
        return letters.indexOf(typed);
      }
      if (!typed.isEmpty()) {
        out.println("Type one of these letters, or quit.");
      }
    }
  }

  private boolean reveal(Question question, int chosen) throws IOException, Left {
    Choice right = question.choices().get(question.right());
    if (chosen == question.right()) {
      text.paragraph("Right. " + right.reason());
    } else {
      text.paragraph("Not " + letter(chosen) + ". " + question.choices().get(chosen).reason());
      text.paragraph("The answer is %s. %s".formatted(letter(question.right()), right.reason()));
    }
    pause();
    return chosen == question.right();
  }

  /// Returns when the student has solved the task, or skips it.
  void setTask(Lesson lesson, Task task) throws IOException, Left {
    TaskAttempt attempt = new TaskAttempt(lesson, task);
    text.heading("Your task");
    text.paragraph(task.text());
    show(attempt);
    String verbs = attempt.verbs().isEmpty() ? "see 'help'" : String.join(", ", attempt.verbs());
    text.paragraph("Commands: " + verbs + ". " + OWN_VERBS);
    while (!attempt.isSolved()) {
      String line = read("task> ");
      switch (line) {
        case "skip" -> {
          result.outcome = LessonResult.Outcome.SKIPPED;
          return;
        }
        case "hint" ->
            text.paragraph(
                result.hints < task.hints().size()
                    ? task.hints().get(result.hints++)
                    : "No hint is left; try 'solution'.");
        case "solution" -> {
          result.sawSolution = true;
          text.item("", "From the start of the task ('undo' goes back), these lines solve it:");
          text.output(String.join("\n", task.solution()));
          text.endCommands();
        }
        case "undo" -> undo(attempt);
        case "help explain" -> text.paragraph(EXPLAIN_HELP);
        case "help" -> {
          attempt.verbs().forEach(verb -> text.output(attempt.help(verb)));
          text.output(attempt.verbs().isEmpty() ? attempt.run(line) : "");
          text.paragraph(OWN_VERBS);
        }
        default -> run(attempt, line);
      }
      result.commands = attempt.lines();
    }
    result.outcome = LessonResult.Outcome.SOLVED;
    text.paragraph("Solved.");
  }

  private void run(TaskAttempt attempt, String line) {
    List<String> words = List.of(line.split("\\s+"));
    if (words.getFirst().equals("explain")) {
      List<String> arguments = words.subList(1, words.size());
      text.output(ExplainCommand.text(arguments, attempt.events(), attempt.nowMicros(), console));
      return;
    }
    int before = attempt.lines().size();
    text.output(attempt.run(line));
    if (attempt.lines().size() > before) {
      show(attempt);
    }
  }

  private void undo(TaskAttempt attempt) {
    String undone = attempt.undo();
    text.output(undone == null ? "there is nothing to undo" : "undone: " + undone);
    show(attempt);
  }

  private void show(TaskAttempt attempt) {
    text.output(attempt.run("show"));
    text.endCommands();
  }

  private void pause() throws IOException, Left {
    if (pauses) {
      read("[Enter] ");
      out.println();
    }
  }

  private String read(String prompt) throws IOException, Left {
    out.flush();
    String line = input.next(prompt);
    if (line == null || LEAVING.contains(line.strip())) {
      throw new Left(line != null);
    }
    return line.strip();
  }
}
