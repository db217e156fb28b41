/// The only package that knows the operating system: Linux, macOS or Windows.
///
/// | topic | start with |
/// |---|---|
/// | permissions, renames and syncs | the package `file` |
/// | programs and signals | the package `process` |
/// | the terminal, the shell and the browser | the package `terminal` |
/// | calls of the system, for these packages | [Libc], [Win32], [ProcFiles] |
/// | an old Java | `JavaSearch` and `SecondJava`, which are compiled for Java 8 |
///
/// The package imports no other package of raftctl.
@NullMarked
package io.raftctl.system;

import org.jspecify.annotations.NullMarked;
