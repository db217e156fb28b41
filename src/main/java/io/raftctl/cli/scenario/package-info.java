/// `scenario`: finds a script and runs it.
///
/// [io.raftctl.cli.scenario.ScenarioCommand] runs a script on simulated nodes with the package
/// `lab.scenario`, or on processes with `local-cluster --script`.
@NullMarked
package io.raftctl.cli.scenario;

import org.jspecify.annotations.NullMarked;
