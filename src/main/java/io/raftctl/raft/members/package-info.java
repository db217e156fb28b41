/// The members of a cluster. A [io.raftctl.raft.members.Configuration] is one set of members, with
/// the rule for its decisions. [io.raftctl.raft.members.Configurations] knows which one applies at
/// each place of the log. A [io.raftctl.raft.members.MembershipChange] leads from one to the next.
///
/// ```
///   stable {1,2,3} --Change--> joint {1,2,3}+{1,2,4} --leave--> stable {1,2,4}
///            \------- one voter more or less: in one step -------/
/// ```
///
/// A configuration applies as soon as it is in the log, committed or not (§6). If it is truncated
/// from the log, the one before it applies again. So a node can ask for votes without knowing which
/// configuration is committed.
///
/// The package imports only the ids of nodes and entries.
///
/// ## Decisions
///
/// - **A configuration applies as soon as it is in the log (§6).** A node knows the voters even if
///   it does not know which entries are committed.
/// - **Several voters change through a joint configuration (§6).** Two majorities always overlap.
///   Cost: a second commit.
/// - **A change of the voters waits for answers of the new majority.** A removal right after a
///   crash cannot lose the quorum. Cost: a round trip.
/// - **Each data directory has a random number, the incarnation.** A node that lost its disk is
///   recognized. It rejoins as a learner, which is an ordinary membership change. Cost: the others
///   must be a majority.
/// - **The incarnations of the founders identify a cluster (`ClusterIdentity`).** Rival first
///   entries share a founder, and two foundings do not. So a node need not know what is committed.
///   Cost: each configuration repeats them.
@NullMarked
package io.raftctl.raft.members;

import org.jspecify.annotations.NullMarked;
