/// The rules that must hold in every world, checked independently of the code under test.
///
/// [io.raftctl.lab.simulation.invariants.Safety] has the rules for the whole cluster.
/// `DurableModel` is a model of each disk, and `ObservedStore` reports every write to both.
/// `StoreHistory`, `ShownStates`, `WatchCheck`, `LockHistory` and `BudgetUse` have the promises to
/// clients (docs/use/guarantees.md). A `Violation` names the broken rule.
///
/// The package imports `node` and everything below it, the budget, and the marks of `coverage`, but
/// not the simulated world.
@NullMarked
package io.raftctl.lab.simulation.invariants;

import org.jspecify.annotations.NullMarked;
