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
@NullMarked
package io.raftctl.service;

import org.jspecify.annotations.NullMarked;
