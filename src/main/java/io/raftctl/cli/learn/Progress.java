package io.raftctl.cli.learn;

import io.raftctl.cli.learn.LessonResult.Outcome;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.learn.Course;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parts of the course that the student has finished. Its file has a line for each.
///
/// A lesson works without it, so a file that cannot be read or written is ignored.
final class Progress {
  private static final String STORY = " story";
  private static final String DONE = " done";
  private static final String SOLVED = " solved";
  private static final String SKIPPED = " skipped";

  private final Path file;
  private final List<String> lines = new ArrayList<>();

  Progress(Map<String, String> environment) {
    file = ClusterRegistry.stateFolder(environment).resolve("lessons");
    try {
      // Each byte is valid in this charset, so a corrupt line hides no others.
      lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
    } catch (IOException missing) {
      // The student begins with the first lesson.
    }
  }

  boolean isDone(String lesson) {
    return lines.contains(lesson + DONE);
  }

  /// The best outcome of the task of a lesson.
  Outcome outcome(String lesson) {
    if (isDone(lesson)) {
      return lines.contains(lesson + SOLVED) ? Outcome.SOLVED : Outcome.UNKNOWN;
    }
    return lines.contains(lesson + SKIPPED) ? Outcome.SKIPPED : Outcome.OPEN;
  }

  /// Whether only the task of a lesson is left.
  boolean isAtTask(String lesson) {
    return lines.contains(lesson + STORY) && !isDone(lesson);
  }

  /// The first unfinished lesson after the one that the student worked on last, or else before it;
  /// null if all are finished. Skipped tasks come last, in turn.
  @Nullable String next() {
    String last = lines.isEmpty() ? "" : lines.getLast().split(" ", 2)[0];
    int from = Math.max(0, Course.NAMES.indexOf(last)) + (outcome(last) == Outcome.SKIPPED ? 1 : 0);
    return Stream.concat(Course.NAMES.stream().skip(from), Course.NAMES.stream())
        .filter(name -> !isDone(name))
        .sorted(Comparator.comparing(name -> outcome(name) == Outcome.SKIPPED))
        .findFirst()
        .orElse(null);
  }

  void finishStory(String lesson) {
    add(lesson + STORY);
  }

  void finishTask(String lesson, Outcome outcome) {
    add(lesson + (outcome == Outcome.SOLVED ? SOLVED : SKIPPED));
    if (outcome == Outcome.SOLVED) {
      add(lesson + DONE);
    }
  }

  private void add(String line) {
    lines.add(line);
    try {
      Files.createDirectories(file.getParent());
      // Another lesson may be open in another terminal.
      Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException unwritable) {
      // The student can still name the next lesson.
    }
  }
}
