/// Certificates and access tokens: the identity of a node or a client, the authorities that it
/// trusts, and the roles of clients.
///
/// Read [io.raftctl.security.TlsIdentity] first: it reads the PEM files, and reads them again when
/// they change. [io.raftctl.security.ClientCredentials] has the certificates and the token that a
/// client or a node uses for its connections. [io.raftctl.security.CertifiedName] has the node,
/// client or hosts that a certificate names. [io.raftctl.security.netty.NettyTls] uses an identity
/// for the connections of Netty and gRPC.
@NullMarked
package io.raftctl.security;

import org.jspecify.annotations.NullMarked;
