/// The file operations that differ between systems, or must not block their caller. Read
/// [LocalFiles] first.
@NullMarked
package io.raftctl.system.file;

import org.jspecify.annotations.NullMarked;
