/// All code that works on HTTP/2 below grpc-java, or uses its internal classes. `ArchitectureTest`
/// keeps both out of every other package. The thread that serves the sockets owns all state.
///
/// ```
/// SharedPort --preface of HTTP/2--> ServerConnection --> ServerStream --+--> grpc-java
///                                                                       +--> DirectCall
///        PeerWriter --> FrameWriter <-- ReplyFrames <-- replies
/// ```
///
/// Read [Bypass] first, then [ServerConnection]. The code relies on three facts that the libraries
/// do not promise. `LibraryAssumptionsTest` fails if an update changes one of them.
/// - Netty's flow controller accepts a negative increment of a window ([FrameWriter]).
/// - grpc-java keeps a frame listener that has replaced its own, and accepts frames that are passed
///   on later, or never ([ServerConnection]).
/// - grpc-java forgives the pings of a client once a frame has passed through its encoder
///   ([FrameWriter#onPing]).
///
/// [ReadSizes] decides how much of a connection is read at a time.
///
/// The package knows no budget, service or route.
///
/// ## Decisions
///
/// - **The node sees each frame before grpc-java does.** It limits the memory of requests, keeps
///   deadlines, and serves the HTTP routes. Cost: it replaces the frame listener of grpc-java.
/// - **A message to a peer, or several short replies, are written as one buffer.** The queues of
///   grpc-java and Netty cost more than sending. Cost: raftctl counts these bytes against the
///   windows itself.
/// - **A call of etcd's `KV` or `Maintenance`, or of the relay (the RPC that forwards batches of
///   puts), whose request is one frame skips the server of grpc-java.** That server costs more than
///   a put. Cost: two paths into the same service.
@NullMarked
package io.raftctl.transport.grpc.bypass;

import org.jspecify.annotations.NullMarked;
