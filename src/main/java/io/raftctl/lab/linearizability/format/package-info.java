/// Reads and writes histories in raftctl's own format, and reads those of Jepsen.
///
/// `HistoryFormat` lists the formats and recognizes them. `JsonLines` reads raftctl's own;
/// `JepsenMaps` and `JepsenLog` read Jepsen's.
///
/// Never imports the checker.
@NullMarked
package io.raftctl.lab.linearizability.format;

import org.jspecify.annotations.NullMarked;
