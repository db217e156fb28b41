/// Starts the user's programs as if the caller of raftctl had started them.
///
/// ```
///   launcher --records--> InheritedState --> UserProgram --posix_spawn--> SpawnedProcess
/// ```
///
/// The shell of the launcher and Java both change much of what a process inherits: variables,
/// signals and open files. [io.raftctl.process.InheritedState] knows the original state, and
/// [io.raftctl.process.UserProgram] gives it to a program. Read these two first.
///
/// [io.raftctl.process.SystemdNotice] tells systemd, as the caller, that a node is ready.
///
/// The package imports no other package of raftctl.
@NullMarked
package io.raftctl.process;

import org.jspecify.annotations.NullMarked;
