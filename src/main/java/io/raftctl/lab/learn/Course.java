package io.raftctl.lab.learn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The lessons that come with raftctl.
public final class Course {
  /// In the order in which a student takes them.
  public static final List<String> NAMES =
      List.of(
          "elections",
          "split-votes",
          "replication",
          "isolated-leader",
          "log-repair",
          "who-may-lead",
          "figure-8",
          "reads",
          "retries",
          "snapshots",
          "members");

  private Course() {}

  /// The file of a lesson; null if no lesson has this name.
  public static @Nullable String text(String name) throws IOException {
    if (!NAMES.contains(name)) {
      return null;
    }
    try (InputStream file = Course.class.getResourceAsStream(name + ".raft")) {
      return new String(Objects.requireNonNull(file, name).readAllBytes(), UTF_8);
    }
  }

  /// @param name one of [#NAMES]
  public static Lesson lesson(String name) throws IOException {
    return LessonReader.read(name, Objects.requireNonNull(text(name), name));
  }
}
