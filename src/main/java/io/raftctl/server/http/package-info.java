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
/// `server.routes` answers the requests.
@NullMarked
package io.raftctl.server.http;

import org.jspecify.annotations.NullMarked;
