/// Watches keys during a round, and checks that each watch reports each change once and in order.
/// [io.raftctl.torture.watch.Watchers] runs several `Watcher`s and compacts the history. Afterwards
/// `WatchVerdict` finds violations.
@NullMarked
package io.raftctl.torture.watch;

import org.jspecify.annotations.NullMarked;
