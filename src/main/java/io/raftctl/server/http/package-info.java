/// The HTTP routes and gRPC on one port.
///
/// ```
/// PortSniffer --preface of HTTP/2--> GrpcCalls --other streams--> Http2Request --+
///      |                                                                         v
///      +------capital letters------> HttpConnection --------------------> RouteExchange --> Routes
///      |
///      +------anything else--------> closed
/// ```
///
/// Read [PortSniffer] first, then [RouteExchange]. They handle bytes, limits and deadlines;
/// `server.routes` answers the requests.
@NullMarked
package io.raftctl.server.http;

import org.jspecify.annotations.NullMarked;
