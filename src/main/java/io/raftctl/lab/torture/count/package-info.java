/// Increments counters under load, and checks their values on every node.
/// [io.raftctl.lab.torture.count.CounterLoad] runs several `Counter`s. Afterwards
/// [io.raftctl.lab.torture.count.CounterChecker] resolves unknown outcomes and reads the values of
/// every node, and `CounterVerdict` finds violations.
@NullMarked
package io.raftctl.lab.torture.count;

import org.jspecify.annotations.NullMarked;
