/// Runs the user's command for `lock`, `elect`, `watch` and `with-cluster`.
///
/// Read [CommandRun] first. It ends all processes that the command has started.
@NullMarked
package io.raftctl.cli.child;

import org.jspecify.annotations.NullMarked;
