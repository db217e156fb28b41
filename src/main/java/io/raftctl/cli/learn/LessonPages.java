package io.raftctl.cli.learn;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.scenario.StoryText;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.learn.Course;
import io.raftctl.lab.learn.Lesson;
import io.raftctl.lab.learn.Lesson.Question;
import io.raftctl.lab.learn.Lesson.Task;
import io.raftctl.lab.learn.PlayedLesson;
import io.raftctl.lab.learn.Story;
import io.raftctl.lab.page.StoryPage;
import io.raftctl.lab.simulation.fault.Harm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Runs lessons, and writes them as pages that need no server and no raftctl.
final class LessonPages {
  private static final String INDEX = "index.html";

  private final Report report;
  private final String folder;
  private final boolean listsFiles;

  /// @param folder the directory of the pages, as the user wrote it
  /// @param listsFiles whether to print a line for each page
  LessonPages(Report report, String folder, boolean listsFiles) {
    this.report = report;
    this.folder = folder;
    this.listsFiles = listsFiles;
  }

  /// The name of the page of a lesson or of its file.
  static String file(String source) {
    return baseName(source).replaceFirst("\\.raft$", "") + ".html";
  }

  private static String baseName(String source) {
    return String.valueOf(Path.of(source).getFileName());
  }

  /// Writes all lessons with links between them, and returns the file of their index.
  Path writeCourse() throws IOException {
    SequencedMap<String, String> titles = new LinkedHashMap<>();
    for (String name : Course.NAMES) {
      Lesson lesson = Course.lesson(name);
      int number = titles.size() + 1;
      boolean isLast = number == Course.NAMES.size();
      JsonData place =
          JsonData.of("number", number)
              .and("count", Course.NAMES.size())
              .and("index", INDEX)
              .and("next", isLast ? null : file(Course.NAMES.get(number)));
      save(file(name), lesson.title(), StoryPage.lesson(data(lesson).and("course", place)));
      titles.put(file(name), lesson.title());
    }
    return save(INDEX, "The list of the lessons", StoryPage.index(titles));
  }

  /// Writes one lesson without links, and returns its file.
  Path write(Lesson lesson) throws IOException {
    return save(file(lesson.source()), lesson.title(), StoryPage.lesson(data(lesson)));
  }

  private Path save(String name, String title, String html) throws IOException {
    Path file = PageFile.folder(report.console().directory(), folder).resolve(name);
    PageFile.publish(file, html);
    if (listsFiles) {
      String written = Path.of(folder, name).toString();
      report.print(
          Problem.oneLine("wrote %s: %s".formatted(written, title)),
          JsonData.of("title", title).and("page", written));
    }
    return file;
  }

  private static JsonData data(Lesson lesson) {
    PlayedLesson played = PlayedLesson.of(lesson, true);
    JsonData data = run(played.story()).and("title", lesson.title());
    Story broken = played.broken();
    Harm harm = broken == null ? null : broken.harm();
    if (broken != null && harm != null) {
      data.and("broken", run(broken).and("sharedSteps", broken.sharedSteps()));
      data.and("harm", StoryText.forPage(harm));
    }
    Task task = lesson.task();
    return task != null ? data.and("task", task(lesson, task)) : data;
  }

  private static JsonData run(Story story) {
    return JsonData.of("events", StoryPage.events(story.events()))
        .and(
            "steps",
            IntStream.range(0, story.steps().size()).mapToObj(i -> step(story, i)).toList());
  }

  private static JsonObject step(Story story, int position) {
    Story.Step step = story.steps().get(position);
    JsonData data =
        JsonData.of("at", step.micros()).and("events", story.eventCounts().get(position));
    return switch (step) {
      case Story.Says(_, String text) -> data.and("says", text);
      case Story.Runs it -> data.and("runs", it.line()).and("output", StoryText.outputToShow(it));
      case Story.Asks(_, Question question) -> data.and("asks", question(question));
      case Story.Reveals _ -> data.and("reveals", true);
    };
  }

  private static JsonObject question(Question question) {
    List<JsonData> choices =
        question.choices().stream()
            .map(it -> JsonData.of("text", it.text()).and("reason", it.reason()))
            .toList();
    return JsonData.of("text", question.text())
        .and("choices", choices)
        .and("right", question.right());
  }

  /// The task, with the run that leads to its start.
  private static JsonObject task(Lesson lesson, Task task) {
    String script = task.setup() + "show\n";
    Lesson setup =
        new Lesson(lesson.source(), "", script, List.of(), null, 0, new TreeMap<>(), null);
    String name = baseName(lesson.source()).replaceFirst("^-", "./-");
    String word = name.matches("[\\w./-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
    return run(Story.play(setup, null, true, null))
        .and("text", task.text())
        .and("command", "raftctl learn " + word + " --task")
        .and("hints", task.hints())
        .and("solution", task.solution());
  }
}
