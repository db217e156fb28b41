/// Watches: each node reports the changes of keys that it has applied.
///
/// ```
/// WatchService -> WatchStream -> KeyWatch <- ChangeNotifier
///                     \-> WatchAccess
/// ```
///
/// Read [KeyWatch] first, then [WatchStream].
@NullMarked
package io.raftctl.service.store.watch;

import org.jspecify.annotations.NullMarked;
