/// Searches for an order of the operations on one object that explains all answers.
///
/// `Search` runs a `DepthFirstSearch`, which extends an `Order` of the operations in an
/// `OperationTimeline`. `DeadEnds` and `OverwrittenWrites` leave out orders that cannot succeed or
/// cannot matter. `ConfigurationSet` has the visited configurations.
///
/// Imports operations, verdicts and the interface of models, and never a format.
@NullMarked
package io.raftctl.lab.linearizability.search;

import org.jspecify.annotations.NullMarked;
