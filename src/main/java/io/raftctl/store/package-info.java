/// The built-in state machine: a key-value store with commands in text form.
///
/// ```
/// text command  -> StoreCommand.parse   -> Request -> KeySpace -> Result -> Reply as text
/// typed request -> RequestFormat.decode -> Request -> KeySpace -> Result -> typed Reply
/// ```
///
/// Read [io.raftctl.store.KeyValueStore] first; it lists the commands and their replies.
/// `ReadableText` shows typed requests and replies to people. `request` has the requests of etcd's
/// clients, and `keyspace` the keys with their revisions. Apart from these two, the package imports
/// only the interface of state machines: it knows no log, no network and no clock.
@NullMarked
package io.raftctl.store;

import org.jspecify.annotations.NullMarked;
