/// The user's terminal, shell and browser. Read [Terminals] first.
@NullMarked
package io.raftctl.system.terminal;

import org.jspecify.annotations.NullMarked;
