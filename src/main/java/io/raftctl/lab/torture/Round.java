package io.raftctl.lab.torture;

import io.raftctl.lab.torture.chart.Span;
import io.raftctl.lab.torture.count.Tally;
import io.raftctl.lab.torture.nemesis.Fault;
import java.time.Duration;

/// The results of one round.
///
/// @param action the fault and its nodes, in a few words
/// @param effects how often the fault had an effect, in the unit of [Fault#effects]; with 0 the
///   round proves nothing
/// @param load the time in which the clients sent requests
/// @param broken the time from the start of the fault to its end
/// @param gap the longest time in which none of the counters' commands was acknowledged
/// @param commands the outcomes of the counters' commands
/// @param operations how many operations the workload's clients ran
/// @param unknown how many of these operations have an unknown outcome
/// @param took the duration of the round, with all checks
public record Round(
    int number,
    Fault fault,
    String action,
    long effects,
    Span load,
    Span broken,
    Span gap,
    Tally commands,
    int operations,
    int unknown,
    Duration took) {}
