/// A simulated world around production nodes. Time, network, disks, clocks and clients are
/// simulated, and one seed determines all of them.
///
/// ```
///   FaultSchedule or script --> FaultInjector --> SimulatedNetwork, SimulatedNode
///                                                        |
///   RequestSchedule --> SimulatedClients -- requests --> SimulatedServices: the service layer
///                                                        |
///                                                        NodeRun: NodeLoop, SegmentedLog
///                                                        |              |
///                    invariants.Safety checks every step +              disk.SimulatedDisk
/// ```
///
/// Read the files in this order:
/// 1. [io.raftctl.lab.simulation.Simulation]: the run of one seed.
/// 2. [io.raftctl.lab.simulation.ScriptedWorld]: a world, and the actions that are possible in it.
///    Each action is recorded, so that a run can be repeated and shrunk (package `script`).
/// 3. The package `world`: the machines with their nodes and disks, and their network.
/// 4. The package `client`: the clients, which reach the services of a node.
/// 5. The package `invariants`: the rules that must hold in every world. `FinalAgreement`: the
///    state that a cluster must reach after the last fault.
/// 6. The package `coverage`: how much the seeds have tested.
///
/// The packages `config` and `fault` describe a world and its faults. `time` has the event queue
/// and the trace, and `observers` records a run for reports and pages.
///
/// The loop, the core, the storage format, recovery, pending requests, the state machine, the
/// admission of peers, the service layer and the decisions of the store's clients are production
/// code. Threads, the APIs with their wire formats, and the real file system are not simulated; the
/// end-to-end tests cover them.
///
/// The package imports `service` and everything below it, `node.events`, `linearizability`, and the
/// logic of `client`. It never reads a clock, starts a thread, or iterates in hash order, so the
/// same seed gives the same trace.
@NullMarked
package io.raftctl.lab.simulation;

import org.jspecify.annotations.NullMarked;
