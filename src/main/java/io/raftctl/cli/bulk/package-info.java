/// The commands `export` and `import`, which stream any number of keys.
///
/// ```
/// JsonKeys, DotenvKeys → CheckedKeys (a temporary file) → BatchedPuts → the cluster
/// ```
@NullMarked
package io.raftctl.cli.bulk;

import org.jspecify.annotations.NullMarked;
