package io.raftctl.lab.learn;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.simulation.fault.Rule;
import org.jspecify.annotations.Nullable;

/// A lesson that has run with its rule and without it, and whose statements agree with these runs.
///
/// @param broken the story without the rule, which has a harm; null if the lesson has no rule
public record PlayedLesson(Lesson lesson, Story story, @Nullable Story broken) {
  /// @param hasEvents whether to record the events, for a page
  /// @throws ClusterException if the lesson is wrong, with the file, the line and the cause
  public static PlayedLesson of(Lesson lesson, boolean hasEvents) {
    Story story = completed(Story.play(lesson, null, hasEvents, null));
    if (story.steps().stream().noneMatch(Story.Runs.class::isInstance)) {
      throw lesson.fault(1, "the lesson has no command");
    }
    Rule rule = lesson.rule();
    Story broken = rule == null ? null : Story.play(lesson, rule, hasEvents, null);
    if (rule != null && broken != null && completed(broken).harm() == null) {
      throw lesson.fault(lesson.ruleLine(), "the story does no harm without " + rule.word());
    }
    if (lesson.task() != null) {
      new TaskAttempt(lesson, lesson.task()).checkSolution();
    }
    return new PlayedLesson(lesson, story, broken);
  }

  private static Story completed(Story story) {
    if (story.failure() != null) {
      throw ClusterException.usage(story.failure().text(), LessonReader.HINT);
    }
    return story;
  }
}
