/// The commands that use revisions, leases and raw bytes of the store (docs/use/store.md).
///
/// ```
/// commands                  -> client.store.StoreClient
/// LockCommand, ElectCommand -> client.store.Candidate
///                           -> GuardedCommand: runs a program, and acts if the key is lost
/// GetCommand -> JobWorker   -> client.store.WorkQueue, GuardedCommand
/// ```
///
/// Read [io.raftctl.client.store] first.
///
/// `keys` sends a text command. So do `get`, `put` and `del`, unless they have an option from
/// docs/use/store.md. Text commands also work with a program behind `--exec` that supports them.
@NullMarked
package io.raftctl.cli.store;

import org.jspecify.annotations.NullMarked;
