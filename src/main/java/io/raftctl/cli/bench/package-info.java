/// `raftctl bench`: the command, its options and its reports.
///
/// [io.raftctl.cli.bench.BenchCommand] runs a [io.raftctl.cli.bench.Bench]. The package
/// `lab.benchmark` has the measurements.
@NullMarked
package io.raftctl.cli.bench;

import org.jspecify.annotations.NullMarked;
