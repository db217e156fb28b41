/// Turns a solution of MIT's Raft lab (6.824, 6.5840) into a program for `test-raft`.
///
/// ```
/// LabPackage -> LabModule (LabImports, the adapter in Go) -> GoCompiler -> the program
/// ```
///
/// Read [LabModule] first, then the adapter's `main.go.txt` in the resources. The student's folder
/// is only read. Nothing here is copied from the course.
@NullMarked
package io.raftctl.lab.testraft.mit;

import org.jspecify.annotations.NullMarked;
