/// The only package that knows the operating system: Linux, macOS or Windows.
///
/// | topic | start with |
/// |---|---|
/// | files | [LocalFiles]: permissions, renames and syncs |
/// | processes | [UserProgram], [BackgroundProcess], [Watchdog], [ProcessTable] |
/// | signals | [Signal] sends them, and [ProcessExit] ends this process by one |
/// | the desktop | [Browser], [Terminals] |
/// | an old Java | `JavaSearch` and `SecondJava`, which are compiled for Java 8 |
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
///
/// The package imports no other package of raftctl.
@NullMarked
package io.raftctl.system;

import org.jspecify.annotations.NullMarked;
