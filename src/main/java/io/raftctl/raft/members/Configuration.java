package io.raftctl.raft.members;

import io.raftctl.raft.NodeId;
import io.raftctl.raft.quorum.Voters;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// The members of a cluster at one place of its log (§6; thesis §4.3).
///
/// While `outgoing` is not empty, the configuration is joint: each decision needs a majority of the
/// voters **and** a majority of the outgoing voters, so neither set can decide alone.
///
/// @param voters the nodes that vote and count for commits
/// @param outgoing the voters before a change that is in progress; otherwise empty
/// @param learners the nodes that receive the log, but neither vote nor count
/// @param removed the ids of removed members. Their nodes are refused until an operator adds them
///   again
/// @param joining the learners that become voters as soon as they have caught up
/// @param addresses the members' addresses, in the format of the transport. For a member without an
///   address here, each node uses its settings
/// @param incarnations the incarnation that each member had when a leader first heard from it
///   ([NodeIncarnation]). If there are any, nothing relies on a member with another incarnation or
///   without one
/// @param formats the version of the formats that the cluster may write ([FormatVersion])
/// @param identity [ClusterIdentity#NONE] until the formats allow one; then it never changes
/// @param rejoins how often each node has replaced its data directory or was added again, without
///   those that never did
/// @param openings empty until the formats allow them
public record Configuration(
    SortedSet<NodeId> voters,
    SortedSet<NodeId> outgoing,
    SortedSet<NodeId> learners,
    SortedSet<NodeId> removed,
    SortedSet<NodeId> joining,
    SortedMap<NodeId, String> addresses,
    SortedMap<NodeId, Long> incarnations,
    int formats,
    ClusterIdentity identity,
    SortedMap<NodeId, Long> rejoins,
    TermOpenings openings) {
  /// The configuration of a node that waits to join a cluster. It has no voters, so no decision is
  /// possible.
  public static final Configuration EMPTY = of(new TreeSet<>());

  /// @throws IllegalArgumentException if an id appears in sets that exclude each other
  public Configuration {
    voters = copy(voters);
    outgoing = copy(outgoing);
    learners = copy(learners);
    removed = copy(removed);
    joining = copy(joining);
    addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    incarnations = Collections.unmodifiableSortedMap(new TreeMap<>(incarnations));
    rejoins = Collections.unmodifiableSortedMap(new TreeMap<>(rejoins));
    TreeSet<NodeId> members = new TreeSet<>(voters);
    members.addAll(outgoing);
    if (learners.stream().anyMatch(members::contains)) {
      throw new IllegalArgumentException("a learner is also a voter: " + learners);
    }
    members.addAll(learners);
    if (removed.stream().anyMatch(members::contains)) {
      throw new IllegalArgumentException("a removed node is also a member: " + removed);
    }
    if (!learners.containsAll(joining)) {
      throw new IllegalArgumentException("a joining node is not a learner: " + joining);
    }
    if (!members.containsAll(addresses.keySet())) {
      throw new IllegalArgumentException("an address belongs to no member: " + addresses.keySet());
    }
    if (!members.containsAll(incarnations.keySet())) {
      throw new IllegalArgumentException(
          "an incarnation belongs to no member: " + incarnations.keySet());
    }
    members.addAll(removed);
    if (!members.containsAll(identity.founders().keySet())
        || !members.containsAll(rejoins.keySet())) {
      throw new IllegalArgumentException("a founder or a rejoined node has never been a member");
    }
  }

  /// A configuration with voters only, of a cluster that writes the first formats.
  public static Configuration of(Collection<NodeId> voters) {
    return of(voters, List.of(), List.of());
  }

  /// The same with outgoing voters and learners.
  public static Configuration of(
      Collection<NodeId> voters, Collection<NodeId> outgoing, Collection<NodeId> learners) {
    return new Configuration(
        new TreeSet<>(voters),
        new TreeSet<>(outgoing),
        new TreeSet<>(learners),
        new TreeSet<>(),
        new TreeSet<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        FormatVersion.FIRST,
        ClusterIdentity.NONE,
        new TreeMap<>(),
        TermOpenings.NONE);
  }

  private static SortedSet<NodeId> copy(SortedSet<NodeId> nodes) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
  }

  /// Whether a change of several voters is in progress.
  public boolean joint() {
    return !outgoing.isEmpty();
  }

  /// Whether the node is a voter, before or after a change in progress.
  public boolean votes(NodeId node) {
    return voters.contains(node) || outgoing.contains(node);
  }

  /// Whether the node is a member.
  public boolean contains(NodeId node) {
    return votes(node) || learners.contains(node);
  }

  /// Whether the node is a learner and does not become a voter by itself. Clients of etcd know only
  /// such learners: in etcd, a member votes from the moment in which it is added.
  public boolean staysLearner(NodeId node) {
    return learners.contains(node) && !joining.contains(node);
  }

  /// All members, in the order of their ids.
  public SortedSet<NodeId> members() {
    TreeSet<NodeId> members = new TreeSet<>(voters);
    members.addAll(outgoing);
    members.addAll(learners);
    return members;
  }

  /// All voters, before and after a change in progress.
  public SortedSet<NodeId> allVoters() {
    TreeSet<NodeId> allVoters = new TreeSet<>(voters);
    allVoters.addAll(outgoing);
    return allVoters;
  }

  /// Whether a quorum may rely on messages of the node under this incarnation.
  ///
  /// Until the first incarnation is recorded, at the beginning of a cluster, every member is
  /// trusted. From then on a member without a record is not: it may have lost its disk.
  public boolean trusts(NodeId node, long incarnation) {
    return incarnations.isEmpty() || isRecorded(node, incarnation);
  }

  /// Whether an incarnation of the node can be trusted.
  public boolean hasTrustedIncarnation(NodeId node) {
    return incarnations.isEmpty() || incarnations.containsKey(node);
  }

  /// Whether the node is recorded with another incarnation: then it has lost its disk since.
  public boolean hasOtherIncarnation(NodeId node, long incarnation) {
    return incarnations.containsKey(node) && !isRecorded(node, incarnation);
  }

  public boolean isRecorded(NodeId node, long incarnation) {
    Long recorded = incarnations.get(node);
    return recorded != null && recorded == incarnation;
  }

  /// Whether all members among `nodes` have a record. Nodes that are no longer members need none.
  public boolean hasRecorded(Collection<NodeId> nodes) {
    // A loop instead of a stream, because a leader calls this in every turn.
    for (NodeId node : nodes) {
      if (!incarnations.containsKey(node) && contains(node)) {
        return false;
      }
    }
    return true;
  }

  /// The same configuration, plus the incarnations in `seen` of members without a record.
  public Configuration recording(SortedMap<NodeId, Long> seen) {
    SortedMap<NodeId, Long> known = new TreeMap<>(seen);
    known.keySet().retainAll(members());
    known.putAll(incarnations);
    return new Configuration(
        voters, outgoing, learners, removed, joining, addresses, known, formats, identity, rejoins,
        openings);
  }

  /// The same configuration, in which the cluster may write formats of this version.
  public Configuration withFormats(int version) {
    return with(version, identity, openings);
  }

  public Configuration withIdentity(ClusterIdentity permanent) {
    return with(formats, permanent, openings);
  }

  public Configuration withOpenings(TermOpenings others) {
    return with(formats, identity, others);
  }

  /// Whether the two differ at most in their openings.
  public boolean hasSameMembers(Configuration other) {
    return equals(other) || withOpenings(other.openings).equals(other);
  }

  private Configuration with(int version, ClusterIdentity permanent, TermOpenings others) {
    return new Configuration(
        voters,
        outgoing,
        learners,
        removed,
        joining,
        addresses,
        incarnations,
        version,
        permanent,
        rejoins,
        others);
  }

  public long rejoinsOf(NodeId node) {
    return rejoins.getOrDefault(node, 0L);
  }

  /// Whether the node is removed here, and no entry up to `later` has added it again. If one has,
  /// its second removal may not be committed although the first one is.
  public boolean staysRemovedUntil(Configuration later, NodeId node) {
    return removed.contains(node)
        && !later.contains(node)
        && later.rejoinsOf(node) == rejoinsOf(node);
  }

  /// The configuration in which a member has a new data directory. A voter becomes a joining
  /// learner.
  public Configuration rejoining(NodeId member, long incarnation) {
    TreeSet<NodeId> nextVoters = new TreeSet<>(voters);
    TreeSet<NodeId> nextLearners = new TreeSet<>(learners);
    TreeSet<NodeId> nextJoining = new TreeSet<>(joining);
    if (nextVoters.remove(member)) {
      nextLearners.add(member);
      nextJoining.add(member);
    }
    TreeMap<NodeId, Long> records = new TreeMap<>(incarnations);
    records.put(member, incarnation);
    TreeMap<NodeId, Long> counts = new TreeMap<>(rejoins);
    counts.merge(member, 1L, Long::sum);
    return new Configuration(
        nextVoters,
        outgoing,
        nextLearners,
        removed,
        nextJoining,
        addresses,
        records,
        formats,
        identity,
        counts,
        openings);
  }

  /// Whether the nodes for which `agrees` holds are a majority. Without voters there is none.
  public boolean hasQuorum(Predicate<NodeId> agrees) {
    return voting().hasQuorum(agrees);
  }

  public Voters<NodeId> voting() {
    return new Voters<>(voters, outgoing);
  }

  /// The highest number that a majority has reached. In a joint configuration, both majorities must
  /// have reached it.
  public long quorumIndex(ToLongFunction<NodeId> number) {
    long here = quorumIndex(voters, number);
    return joint() ? Math.min(here, quorumIndex(outgoing, number)) : here;
  }

  private static long quorumIndex(SortedSet<NodeId> nodes, ToLongFunction<NodeId> number) {
    if (nodes.isEmpty()) {
      return 0;
    }
    long[] numbers = new long[nodes.size()];
    int count = 0;
    for (NodeId node : nodes) {
      numbers[count++] = number.applyAsLong(node);
    }
    Arrays.sort(numbers);
    return numbers[(numbers.length - 1) / 2];
  }

  /// The configuration that ends a joint one: it has only the new voters. Nodes that are no longer
  /// members are removed.
  ///
  /// @throws IllegalStateException if this configuration is not joint
  public Configuration afterJoint() {
    if (!joint()) {
      throw new IllegalStateException("no change is in progress");
    }
    TreeSet<NodeId> former = new TreeSet<>(removed);
    outgoing.stream()
        .filter(node -> !voters.contains(node) && !learners.contains(node))
        .forEach(former::add);
    return new Configuration(
        voters,
        new TreeSet<>(),
        learners,
        former,
        joining,
        without(addresses, former),
        without(incarnations, former),
        formats,
        identity,
        rejoins,
        openings);
  }

  /// The values of all members except `excluded`.
  static <T> SortedMap<NodeId, T> without(SortedMap<NodeId, T> values, SortedSet<NodeId> excluded) {
    SortedMap<NodeId, T> kept = new TreeMap<>(values);
    kept.keySet().removeAll(excluded);
    return kept;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("voters ").append(voters);
    if (joint()) {
      text.append(" outgoing ").append(outgoing);
    }
    if (!learners.isEmpty()) {
      text.append(" learners ").append(learners);
    }
    if (!incarnations.isEmpty()) {
      text.append(" known ").append(incarnations.keySet());
    }
    return text.toString();
  }
}
