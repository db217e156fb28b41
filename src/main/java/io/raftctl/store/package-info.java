/// The built-in state machine: a key-value store with commands in text form.
///
/// ```
/// text command  -> StoreCommand.parse   -> Request -> KeySpace -> Result -> Reply as text
/// typed request -> RequestFormat.decode -> Request -> KeySpace -> Result -> typed Reply
/// ```
///
/// Read [io.raftctl.store.KeyValueStore] first; it lists the commands and their replies.
/// `ReadableText` shows typed requests and replies to people. `keyspace` has the keys with their
/// revisions, and the requests of etcd's clients. Apart from `keyspace`, the package imports only
/// the interface of state machines: it knows no log, no network and no clock.
@NullMarked
package io.raftctl.store;

import org.jspecify.annotations.NullMarked;
