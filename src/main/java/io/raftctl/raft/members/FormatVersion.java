package io.raftctl.raft.members;

/// The versions of the formats that the nodes of a cluster share: entries of the log, snapshots,
/// and messages. `docs/develop/format-versions.md` lists them.
///
/// During an upgrade, nodes of two releases run side by side, and the older ones refuse newer
/// formats. So each node sends the newest version that it understands. Once all members understand
/// a version, the leader records it in the configuration ([Configuration#formats()]). Only from
/// that entry on may the cluster write formats of this version.
///
/// A node refuses peers below the [#FLOOR]. So the entry that opens a term records at least that
/// version, and a leader writes its formats without a check. A lower version in the log only says
/// how to apply the entries that follow it. A leader of 0.7.0 may still append such entries,
/// because it keeps the version while a member is down.
///
/// A node that joins later, or that continues from a snapshot, gets the configuration before it
/// gets anything that relies on it. An older node refuses the configuration itself, and says that
/// it must be upgraded.
public final class FormatVersion {
  /// The formats of release 0.1.0.
  public static final int FIRST = 0;

  /// The version of simulated nodes whose log looks like those in the paper. It needs no entry that
  /// records a version or an identity.
  public static final int PAPER = FIRST;

  /// The formats that release 0.2.0 adds: marks of replies ([io.raftctl.node.reply]), access tokens
  /// ([io.raftctl.statemachine.access]), states of the store with revisions
  /// ([io.raftctl.store.keyspace]), and configurations that record this version. No release has
  /// used the numbers 1 and 2.
  public static final int RELEASE_0_2 = 3;

  /// The formats that release 0.3.0 adds: the [RestoreEntry], users, tokens that expire, and states
  /// of the store with skipped revisions. A restored cluster writes them from its beginning,
  /// because older releases refuse the directories of its first members.
  public static final int RELEASE_0_3 = 4;

  /// The formats that release 0.6.0 adds: configurations with a [ClusterIdentity], in which a
  /// member can get a new incarnation, and counters that expire.
  public static final int RELEASE_0_6 = 7;

  /// The formats that release 0.7.0 adds: configurations in which a removed node is a member again.
  public static final int RELEASE_0_7 = 8;

  /// The formats that release 0.8.0 adds: greetings with which nodes prove that they are members,
  /// and configurations with [TermOpenings].
  public static final int RELEASE_0_8 = 9;

  /// The version that every peer must understand: that of the last release.
  public static final int FLOOR = RELEASE_0_7;

  /// The name of that release, for messages.
  public static final String FLOOR_RELEASE = "0.7.0";

  /// The newest version that this release understands.
  public static final int NEWEST = RELEASE_0_8;

  private FormatVersion() {}
}
