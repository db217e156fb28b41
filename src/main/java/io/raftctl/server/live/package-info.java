/// The events of a running cluster, for browsers and other readers.
///
/// ```
///   loop --> NodeFeed --> LocalEvents ---+                     +--> a browser
///                                        +--> ClusterEvents ---+
///   other nodes, HTTP --> RemoteEvents --+                     +--> raftctl
/// ```
///
/// Read [io.raftctl.server.live.LiveEvents] first, then [io.raftctl.server.live.ClusterEvents],
/// which merges the events of all nodes in the order of their times. Only `LocalEvents` needs a
/// node in this process.
@NullMarked
package io.raftctl.server.live;

import org.jspecify.annotations.NullMarked;
