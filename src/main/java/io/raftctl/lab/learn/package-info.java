/// Scenarios as stories, and lessons: scenarios with questions, a rule to take away, and a task.
///
/// ```
/// text --LessonReader--> Lesson --Story.play--> Story: comments, commands, questions, harm
///                          '-- Task --> TaskAttempt: the student's lines, hints, undo
/// ```
///
/// Read `Lesson` first, then `Story`. A story has run to its end before anything of it is shown, so
/// its questions are checked by then. The package prints nothing and reads no input.
@NullMarked
package io.raftctl.lab.learn;

import org.jspecify.annotations.NullMarked;
