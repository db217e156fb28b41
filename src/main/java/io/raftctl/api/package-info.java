/// The parts of requests and answers that nodes and clients share: the id of a request, the size
/// limit of its command, the code of its failure, its HTTP connection, and the parsing of the
/// answer. The package also has other code that both sides need: the list of members, the choice of
/// an id for a new node, and the atomic replacement of a file.
///
/// The package imports only `security`, for TLS and access tokens.
@NullMarked
package io.raftctl.api;

import org.jspecify.annotations.NullMarked;
