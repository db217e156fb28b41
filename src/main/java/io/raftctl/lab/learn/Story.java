package io.raftctl.lab.learn;

import io.raftctl.lab.learn.Lesson.Question;
import io.raftctl.lab.simulation.fault.Harm;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.node.events.Event;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One finished run of a scenario, in steps for a reader.
///
/// @param sharedSteps the number of first steps that the run with the rule has too
/// @param events the events for a page; empty unless they were asked for
/// @param eventCounts for each step, the number of events up to its end. Times cannot tell that,
///   because many commands take no time
/// @param harm the harm of the missing rule, or null
/// @param failure the failure that has ended the script early, or null
public record Story(
    String title,
    List<Step> steps,
    int sharedSteps,
    List<Event> events,
    List<Integer> eventCounts,
    @Nullable Harm harm,
    @Nullable Failure failure) {

  /// A part of a story.
  public sealed interface Step {
    /// The time of the cluster at its end.
    long micros();
  }

  /// A paragraph of comments.
  public record Says(long micros, String text) implements Step {}

  /// A command, with its output and its error.
  public record Runs(long micros, String line, String output) implements Step {}

  /// The story stops for a prediction.
  public record Asks(long micros, Question question) implements Step {}

  /// The commands since [Asks] have decided the question.
  public record Reveals(long micros, Question question) implements Step {}

  /// @param text one line with the file, the line and the cause
  public record Failure(int exitCode, String text) {}

  /// Runs the script of a lesson.
  ///
  /// With a rule missing, the story has no questions, and lines may fail: the expectations describe
  /// the run with the rule.
  ///
  /// @param without the rule that the nodes lack, or null
  /// @param hasEvents whether to record the events
  /// @param trace gets a line for each event of the simulation; may be null
  public static Story play(
      Lesson lesson, @Nullable Rule without, boolean hasEvents, @Nullable Consumer<String> trace) {
    return new Storyteller(lesson, without, hasEvents, trace).play();
  }
}
