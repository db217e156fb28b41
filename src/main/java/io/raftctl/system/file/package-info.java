/// The file operations that differ between systems, or must not block their caller. Read
/// [LocalFiles] first. [TextReader] decodes all text that users give to raftctl.
@NullMarked
package io.raftctl.system.file;

import org.jspecify.annotations.NullMarked;
