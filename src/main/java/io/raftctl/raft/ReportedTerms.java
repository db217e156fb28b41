package io.raftctl.raft;

import io.raftctl.raft.members.Configuration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The terms of the other members, collected by a node whose disk has lost its term and vote and
/// still has its log.
///
/// Such a node may have voted in a term that it no longer knows, and may have promised to accept
/// nothing from earlier leaders. Until the others have reported their terms, nothing relies on this
/// node. It neither votes nor campaigns. Its acceptances are marked, so that no commit relies on
/// them. It answers no heartbeat, so that no read, lease or leadership relies on it.
///
/// **It is safe again once every other member has reported its term**, after this node's start. Any
/// node that asks for a vote or sends entries has synced its term before, so no forgotten vote or
/// promise is of a later term. `models/lost-terms.pml` has the rules for changing members, and
/// `.ci/models RULE` shows what goes wrong without one.
///
/// The model leaves out these cases:
/// - The reports contain addresses, because a learner that has a leader contacts no other node.
/// - A second node that has lost its term cannot report it, so two such nodes wait until a change
///   of the members removes one of them.
/// - No other node needs to sync the term before the only voter leads, so that voter could lead
///   again in a forgotten term. Therefore it waits for the reports of its learners, and sends only
///   entries that it has synced itself: then its log proves the term.
final class ReportedTerms {
  private record TermReport(long term, List<NodeId> members, Collection<NodeId> recorded) {}

  private final NodeId self;

  /// Identifies the questions of this run of the process. Answers to earlier runs may be outdated.
  private final long number;

  /// The term that this node's log proves.
  private final long termOfLog;

  private final SortedMap<NodeId, TermReport> reports = new TreeMap<>();
  private int ticksLeft;

  ReportedTerms(NodeId self, long number, long termOfLog) {
    this.self = self;
    this.number = number;
    this.termOfLog = termOfLog;
  }

  long number() {
    return number;
  }

  /// Called once a tick.
  ///
  /// @param interval the ticks between two questions
  /// @return whether to ask now
  boolean tick(int interval) {
    ticksLeft--;
    if (ticksLeft > 0) {
      return false;
    }
    ticksLeft = interval;
    return true;
  }

  /// Takes an answer. An answer to an earlier run's question does not count.
  ///
  /// @param recorded the members whose directories the sender's latest configuration records
  void take(Message.TermReply reply, Collection<NodeId> recorded) {
    if (reply.number() == number) {
      reports.put(reply.from(), new TermReport(reply.term(), reply.members(), recorded));
    }
  }

  /// The members that have not reported their term yet.
  ///
  /// @param members the members by this node's log
  /// @param removed the nodes whose removal is committed; earlier reports may still name them
  SortedSet<NodeId> missing(Configuration members, Collection<NodeId> removed) {
    TreeSet<NodeId> missing = new TreeSet<>(members.members());
    reports.values().forEach(report -> missing.addAll(report.members));
    // If a report records a removed node, either its sender is behind, or that node was added again
    // and may have the forgotten vote. The sender is asked until the two logs agree. Nothing was
    // added unnoticed if the others can commit nothing without this node.
    boolean mayLackReturn = members.hasQuorum(node -> !node.equals(self));
    reports.forEach((node, report) -> {
      if (!mayLackReturn || Collections.disjoint(report.recorded, removed)) {
        missing.remove(node);
      }
    });
    missing.removeAll(removed);
    missing.remove(self);
    return missing;
  }

  /// Once no member is missing: the highest term in which this node can have voted.
  long termMax() {
    long max = termOfLog;
    for (TermReport report : reports.values()) {
      max = Math.max(max, report.term);
    }
    return max;
  }
}
