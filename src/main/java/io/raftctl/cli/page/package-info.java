/// Records the events of a run, and writes them as a page.
///
/// [PageFile] is the option `--report` of simulated runs. [EventRecording] keeps the events of real
/// nodes.
@NullMarked
package io.raftctl.cli.page;

import org.jspecify.annotations.NullMarked;
