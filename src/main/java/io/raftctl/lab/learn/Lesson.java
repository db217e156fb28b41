package io.raftctl.lab.learn;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.script.Expectation;
import io.raftctl.lab.simulation.fault.Rule;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A scenario file, with the lines for students taken out of its script. docs/learn/lessons.md
/// describes these lines. A scenario without them is a lesson without questions.
///
/// @param source the name of the file in messages
/// @param script the scenario up to the task. Lines for students are empty, so that all lines keep
///   their numbers
/// @param rule the rule without which the story does harm, or null
/// @param notes the texts for the run without the rule, by the numbers of their lines
public record Lesson(
    String source,
    String title,
    String script,
    List<Question> questions,
    @Nullable Rule rule,
    int ruleLine,
    SortedMap<Integer, String> notes,
    @Nullable Task task) {

  /// A prediction. The last command before the line `revealLine` decides it.
  public record Question(int line, String text, List<Choice> choices, int revealLine) {
    /// The position of the right choice, from 0.
    public int right() {
      return choices.stream().map(Choice::isRight).toList().indexOf(true);
    }
  }

  /// An answer to a question.
  ///
  /// @param conditions all of them hold for the deciding command if this answer is right
  /// @param reason why this answer is right, or which mistake leads to it
  public record Choice(
      int line, String text, boolean isRight, List<Expectation> conditions, String reason) {}

  /// A task for the student, on a cluster of its own.
  ///
  /// @param setup the script that prepares the cluster, with the line numbers of the file
  /// @param verbs the verbs with which the student may change the cluster; empty for all
  /// @param solution lines that reach all goals
  public record Task(
      int line,
      String text,
      String setup,
      List<String> verbs,
      List<Goal> goals,
      List<String> hints,
      List<String> solution) {}

  /// A command that shows the cluster, and the conditions that its output must meet.
  ///
  /// @param stage the goals of one stage must be met at once, and after those of earlier stages
  public record Goal(int line, int stage, String command, List<Expectation> conditions) {}

  /// The error for a line of this file.
  ClusterException fault(int line, String cause) {
    return LessonReader.fault(source, line, cause);
  }
}
