/// Sequential models of objects: the reply to each operation if the operations run one after the
/// other. `Models` lists them.
///
/// Imports operations, but never a search.
@NullMarked
package io.raftctl.lab.linearizability.model;

import org.jspecify.annotations.NullMarked;
