/// Watches keys during a round, and checks that each watch reports each change once and in order.
/// [io.raftctl.lab.torture.watch.Watchers] runs several `Watcher`s and compacts the history.
/// Afterwards `WatchVerdict` finds violations.
@NullMarked
package io.raftctl.lab.torture.watch;

import org.jspecify.annotations.NullMarked;
