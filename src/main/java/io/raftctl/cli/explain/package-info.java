/// `explain`: explains the state of a cluster in sentences.
///
/// [io.raftctl.cli.explain.ExplainCommand] reads the events of a recording or of running nodes, and
/// prints what [io.raftctl.lab.page.explanation.ExplainedRun] says about them.
@NullMarked
package io.raftctl.cli.explain;

import org.jspecify.annotations.NullMarked;
