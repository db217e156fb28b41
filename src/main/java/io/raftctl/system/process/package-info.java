/// Starts, finds, signals and watches processes. Read [UserProgram] first, then
/// [BackgroundProcess], [Watchdog] and [ProcessTable]. [Signal] sends signals, and [ProcessExit]
/// ends this process by one.
///
/// The user's programs start as if the caller of raftctl had started them:
///
/// ```
///   launcher --records--> InheritedState --> UserProgram --posix_spawn--> SpawnedProcess
/// ```
///
/// The shell of the launcher and Java both change much of what a process inherits: variables,
/// signals and open files. [InheritedState] knows the original state, and [UserProgram] gives it to
/// a program.
@NullMarked
package io.raftctl.system.process;

import org.jspecify.annotations.NullMarked;
