/// Makes connections, requests and replies draw on the node's budget.
///
/// ```
///   Connections --> Connection --+--> HttpConnection (in server.http)
///   places          one client   +--> GrpcCalls --> GrpcCall --> CallReplies --> MessagePieces
///                                     frames        requests     replies         long replies
///                       both protocols send long replies through a PieceSender
/// ```
///
/// Read [Connections] first, then [GrpcCalls]. Most calls of clients become a [DirectCall]. The
/// thread that serves the sockets owns all state. The package knows no service and no route: it
/// counts bytes, and looks at the names of methods.
@NullMarked
package io.raftctl.server.connection;

import org.jspecify.annotations.NullMarked;
