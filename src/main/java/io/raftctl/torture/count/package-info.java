/// Increments counters under load, and checks their values on every node.
/// [io.raftctl.torture.count.CounterLoad] runs several [io.raftctl.torture.count.Counter]s.
/// Afterwards [io.raftctl.torture.count.CounterChecker] resolves unknown outcomes and reads the
/// values of every node, and `CounterVerdict` finds violations.
@NullMarked
package io.raftctl.torture.count;

import org.jspecify.annotations.NullMarked;
