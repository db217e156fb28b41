/// Finds the first step of a run that breaks Figure 2 or 3, from the messages alone.
///
/// ```
/// Step -> Judge -> ReplyPairing -> TermRules, Leaders             -> Finding
///               -> LeaderLogs, CommitRules, FollowerLog, SaveRules, AppliedCommands
/// ```
///
/// A false accusation is worse than a missed bug. A program with threads may handle its input in
/// any order, and print its messages in another one. So the rules rely on two orders only: a node
/// handles a request after all messages that raftctl had read from it before the delivery, and the
/// terms of a node rise. If a reply fits several requests, a finding must hold for each of them.
///
/// Read [Judge] first. This package reads no clock and knows no processes.
@NullMarked
package io.raftctl.lab.testraft.judge;

import org.jspecify.annotations.NullMarked;
