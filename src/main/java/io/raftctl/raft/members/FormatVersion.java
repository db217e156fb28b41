package io.raftctl.raft.members;

/// The versions of the formats that the nodes of a cluster share: entries of the log, snapshots,
/// and messages. `docs/operate/formats.md` lists them.
///
/// During an upgrade, nodes of two releases run side by side, and the older ones refuse newer
/// formats. So each node sends the newest version that it understands. Once all members understand
/// a version, the leader records it in the configuration ([Configuration#formats()]). Only from
/// that entry on may the cluster write formats of this version.
///
/// A node that joins later, or that continues from a snapshot, gets the configuration before it
/// gets anything that relies on it. An older node refuses the configuration itself, and says that
/// it must be upgraded.
public final class FormatVersion {
  /// The formats of release 0.1.0, whose nodes send no version.
  public static final int FIRST = 0;

  /// The formats that release 0.2.0 adds: marks of replies ([io.raftctl.node.reply]), access tokens
  /// ([io.raftctl.statemachine.access]), states of the store with revisions
  /// ([io.raftctl.store.keyspace]), and configurations that record this version. No release has
  /// used the numbers 1 and 2.
  public static final int RELEASE_0_2 = 3;

  /// The formats that release 0.3.0 adds: the [RestoreEntry], users, tokens that expire, and states
  /// of the store with skipped revisions. A restored cluster writes them from its beginning,
  /// because older releases refuse the directories of its first members.
  public static final int RELEASE_0_3 = 4;

  /// The formats that release 0.4.0 adds: the alarms of an operator.
  public static final int RELEASE_0_4 = 5;

  /// The formats that release 0.5.0 adds: checkpoints, which refer to value files. They never leave
  /// their node, but an older release could not open its data directory.
  public static final int RELEASE_0_5 = 6;

  /// The formats that release 0.6.0 adds: configurations with a [ClusterIdentity], in which a
  /// member can get a new incarnation, and counters that expire.
  public static final int RELEASE_0_6 = 7;

  /// The formats that release 0.7.0 adds: configurations in which a removed node is a member again.
  /// An older release would refuse that node. Checkpoints may refer to blocks of the history.
  public static final int RELEASE_0_7 = 8;

  /// The newest version that this release understands.
  public static final int NEWEST = RELEASE_0_7;

  private FormatVersion() {}
}
