/// The properties of a world, and how seeds draw them.
///
/// A [io.raftctl.lab.simulation.config.WorldConfig] describes a world completely;
/// [io.raftctl.lab.simulation.config.WorldText] is its text form in scripts.
/// [io.raftctl.lab.simulation.config.RandomWorlds] draws the world of a seed and the pace of its
/// requests and faults.
///
/// The package does not depend on running nodes.
@NullMarked
package io.raftctl.lab.simulation.config;

import org.jspecify.annotations.NullMarked;
