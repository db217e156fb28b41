/// The prompt: lines that a user types at a terminal, for a real or a simulated cluster.
///
/// Read `Prompt` first. It reads `TypedLines`, offers a `Completion`, runs the lines with the
/// package `script`, and continues after failures. In between, it prints the `Notices` of
/// `Monitor`. `PassedSignals` uses JLine's handlers of signals for commands that run another
/// program.
///
/// Only this package uses JLine. It never imports the command line, picocli, gRPC or Netty.
@NullMarked
package io.raftctl.lab.repl;

import org.jspecify.annotations.NullMarked;
