/// The built-in state machine: a key-value store with commands in text form.
///
/// ```
/// command (bytes) -> StoreCommand.parse -> KeyValueStore.apply -> Reply
///                        |
///                    CommandText: words and quotes
/// ```
///
/// Read [io.raftctl.store.KeyValueStore] first; it lists the commands and their replies. `keyspace`
/// has the keys with their revisions, and the requests of etcd's clients. Apart from `keyspace`,
/// the package imports only the interface of state machines: it knows no log, no network and no
/// clock.
@NullMarked
package io.raftctl.store;

import org.jspecify.annotations.NullMarked;
