/// `raftctl etcd`: starts a node with the flags of etcd 3.7, so that scripts for etcd work.
///
/// ```
/// EtcdCommand -> EtcdFlags -> FlagValues          which flags there are, and what was given
///             -> FlagSettings -> TlsFlags         the certificates of the node
///                             -> MemberStart      the id and the cluster of the node, from
///                                                 ListedMembers and MemberDirectory
///             -> ForegroundNode                   as `raftctl node`
/// ```
///
/// Read [io.raftctl.cli.etcd.EtcdCommand] first. `docs/operate/as-etcd.md` lists the flags.
@NullMarked
package io.raftctl.cli.etcd;

import org.jspecify.annotations.NullMarked;
