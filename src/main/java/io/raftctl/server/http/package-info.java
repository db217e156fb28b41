/// HTTP/1.1 and gRPC on one port.
///
/// ```
///   connection --> PortSniffer --preface of HTTP/2--> gRPC's own handlers
///                       |
///                       +------capital letters------> HttpConnection --RouteRequest--> Routes
///                       |                                            <--RouteResponse--
///                       +------anything else--------> closed
/// ```
///
/// Read [PortSniffer] first, then [HttpConnection]. They handle bytes, limits and deadlines;
/// [io.raftctl.server.routes.Router] finds the [io.raftctl.server.routes.Route] of a request in the
/// table of its port.
@NullMarked
package io.raftctl.server.http;

import org.jspecify.annotations.NullMarked;
