/// The command lines of nodes ([NodeProgram]), and waiting for their processes ([Polling]).
@NullMarked
package io.raftctl.lab.cluster.process;

import org.jspecify.annotations.NullMarked;
