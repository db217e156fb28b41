/// Starts the nodes of a tested program, and is their network and their clients.
///
/// ```
/// Programs (Processes) <-> Network -> Judge
///                          Clients -> Checker
/// ```
///
/// Read [Network] first. Only [Processes] and [ProgramProcess] use threads and the clock, so tests
/// run everything else in simulated time.
@NullMarked
package io.raftctl.lab.testraft.network;

import org.jspecify.annotations.NullMarked;
