/// The decisions about a client's request, made once for all APIs: who may send it, how large it
/// may be, whether there is room, where the leader is, and what may be repeated.
///
/// ```
/// /v1   stream   Rpc        /kv   /v3   etcd's gRPC   relay       server: decode, encode
///    \    |     /              \    |      |         /
///     |   |    |                store.StoreService --> LeaderForwarder --> the leader
///     v   v    v                    |
///    CommandService <---------------+         both ask Admission
///         |
///        Node
/// ```
///
/// Read [Admission] first, then [CommandService]. [AccessControl] makes a [Caller] from a client's
/// credentials. [ClientApi] lists the differences between the APIs. Each failure is a
/// [RequestException].
///
/// The packages below `service` import no type of gRPC, Netty, protobuf or JSON. This package and
/// `service.store` get their time and threads from [Background], so the simulator runs them too.
///
/// ## Decisions
///
/// - **A node forwards writes in etcd's protocol.** So all APIs share one path to the leader. Cost:
///   the node encodes the request again, and decodes the reply.
/// - **`/v1` and the stream name the leader instead of forwarding a command.** Their clients retry
///   commands under the same id, so they know the outcome. Cost: a client needs a connection to the
///   leader.
/// - **Each place where a request waits checks its `Cancellation` before the request continues.** A
///   client that has given up may already have written a newer value. Cost: a clock reading for
///   each check.
/// - **The leader never retries a forwarded write.** Only the client's node knows whether the
///   client still waits. Cost: a round trip for each retry.
/// - **A login is signed with a key in the replicated state.** It needs no entry, so it works with
///   a full disk and without a quorum. Cost: a login ends only together with all others of its
///   user.
/// - **A node forwards the user's name, and the leader checks it again.** A node that is behind
///   cannot write with old permissions. Cost: a batch of puts has one user.
/// - **A single request fails if the permissions of its client change while it runs.** One rule
///   serves all requests, whatever their keys. Cost: clients retry it.
/// - **A stream compares its keys with the current permissions.** Some etcd clients never reopen a
///   failed stream. Cost: each kind of stream has a check of its own.
/// - **A reply is text or a typed result, but sessions keep its packed form.** The limits of the
///   sessions count these bytes, and all nodes must agree on them. Cost: a retry parses its reply.
@NullMarked
package io.raftctl.service;

import org.jspecify.annotations.NullMarked;
