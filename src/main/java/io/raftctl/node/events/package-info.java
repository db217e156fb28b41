/// The events of a cluster, for a reader who wants to follow it: the state of each node after each
/// turn of its loop, the messages, and the requests of clients.
///
/// ```
///   simulated nodes --> NodeEvents --> EventJson --> a page
///   a real node --> NodeEvents --> NodeFeed --> EventJson --> EventMerge --> a live page
/// ```
///
/// Read [io.raftctl.node.events.Event] first, then [io.raftctl.node.events.NodeEvents], which
/// compares a node with its last reported state. The thread of the loop creates small records only;
/// [io.raftctl.node.events.EventJson] makes text of them, on any other thread.
/// `docs/develop/events.md` describes the format. A simulation reports all events, a real node
/// those that [io.raftctl.node.events.LiveChoice] chooses.
///
/// Imports `raft`, `transport`, `node`, `statemachine` and `store`; knows neither HTTP nor HTML.
@NullMarked
package io.raftctl.node.events;

import org.jspecify.annotations.NullMarked;
