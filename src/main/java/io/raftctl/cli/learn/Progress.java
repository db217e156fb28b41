package io.raftctl.cli.learn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.learn.Course;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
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

  private final Path file;
  private final List<String> lines = new ArrayList<>();

  Progress(Map<String, String> environment) {
    file = ClusterRegistry.stateFolder(environment).resolve("lessons");
    try {
      lines.addAll(Files.readAllLines(file, UTF_8));
    } catch (IOException missing) {
      // The student begins with the first lesson.
    }
  }

  boolean isDone(String lesson) {
    return lines.contains(lesson + DONE);
  }

  /// Whether only the task of a lesson is left.
  boolean isAtTask(String lesson) {
    return lines.contains(lesson + STORY) && !isDone(lesson);
  }

  /// The first unfinished lesson after the one that the student worked on last, or else before it;
  /// null if all are finished.
  @Nullable String next() {
    String last = lines.isEmpty() ? "" : lines.getLast().split(" ", 2)[0];
    int from = Math.max(0, Course.NAMES.indexOf(last));
    return Stream.concat(Course.NAMES.stream().skip(from), Course.NAMES.stream())
        .filter(name -> !isDone(name))
        .findFirst()
        .orElse(null);
  }

  void finishStory(String lesson) {
    add(lesson + STORY);
  }

  void finish(String lesson) {
    add(lesson + DONE);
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
