/// The routes of HTTP/1.1. Each one decodes a request, calls a service, and encodes the result.
///
/// ```
/// Router -> Route -+-> CommandRoutes, AdminRoutes   /v1
///                  +-> KeyRoutes                    /kv
///                  +-> ToolRoutes, MachineRoutes    the port for operators
///                  +-> Login, LivePage              browsers
/// ```
///
/// Read [Router] first. [io.raftctl.server.RouteTable] lists the routes of each port. The HTML
/// comes from the command line, as [Pages].
@NullMarked
package io.raftctl.server.routes;

import org.jspecify.annotations.NullMarked;
