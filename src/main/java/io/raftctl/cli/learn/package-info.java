/// `learn`: the lessons in a terminal and in a browser.
///
/// [io.raftctl.cli.learn.LearnCommand] finds a lesson, and has the package `lab.learn` run it.
/// `LessonDialogue` then tells it to the student, and `Progress` remembers how far the student is.
/// `LessonPages` writes it for a browser instead.
@NullMarked
package io.raftctl.cli.learn;

import org.jspecify.annotations.NullMarked;
