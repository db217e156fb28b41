package io.raftctl.lab.simulation.invariants;

import io.raftctl.api.RequestId;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.statemachine.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the properties of Figure 3, and those that they depend on, after every step of every
/// node.
public final class Safety {
  /// An entry in some log, and the one before it.
  private record EntryInLog(EntryId before, Entry entry) {}

  /// The result of an applied entry.
  ///
  /// @param state the state of the machine afterwards
  public record Applied(String command, Reply reply, String state) {}

  private final SortedMap<NodeId, DurableModel> disks = new TreeMap<>();
  private final SortedMap<EntryId, EntryInLog> written = new TreeMap<>();

  /// The entries that were in no message and in no other log, with the node that wrote them.
  private final SortedMap<EntryId, NodeId> unseen = new TreeMap<>();

  private final SortedMap<Long, NodeId> leaders = new TreeMap<>();

  /// The nodes whose disks may have lost their term and vote in the last crash.
  private final SortedSet<NodeId> forgetful = new TreeSet<>();

  /// The content of the disks that each node had before a loss or rollback, until it has rejoined.
  private final SortedMap<NodeId, List<DurableModel>> formerDisks = new TreeMap<>();

  /// The nodes that have started with an empty disk and have not rejoined. They count toward a
  /// quorum only for the entries of their former disks.
  private final SortedSet<NodeId> lostDisks = new TreeSet<>();

  /// The committed members.
  private final MemberHistory history = new MemberHistory();

  private final QuorumOverlap overlap = new QuorumOverlap();

  /// The members of each node when its turn began. Within a turn, entries may be committed by the
  /// old members before the new ones count.
  private final SortedMap<NodeId, Configuration> membersBefore = new TreeMap<>();

  /// The last entry of each leader when its turn began.
  private final SortedMap<NodeId, EntryId> lastOfLeaders = new TreeMap<>();

  /// The votes of each node, by term.
  private final SortedMap<NodeId, SortedMap<Long, NodeId>> votes = new TreeMap<>();

  /// The committed log, as the first node to commit each entry saw it.
  private final List<Entry> committed = new ArrayList<>();

  /// The first snapshot of any node, by the index of its last entry.
  private final SortedMap<Long, Snapshot> snapshots = new TreeMap<>();

  /// The result of the first node that applied an entry, by index.
  private final SortedMap<Long, Applied> applied = new TreeMap<>();

  /// The entries that were applied in the current turn for the first time on any node.
  private final List<Long> justRun = new ArrayList<>();

  /// The index at which each request ran.
  private final SortedMap<RequestId, Long> requests = new TreeMap<>();

  private final boolean isStrict;

  /// @param isStrict false if the nodes lack a rule. The properties that a rule protects are then
  ///   recorded, but not checked
  public Safety(List<NodeId> nodes, boolean isStrict) {
    this.isStrict = isStrict;
    nodes.forEach(node -> disks.put(node, new DurableModel()));
  }

  public DurableModel disk(NodeId node) {
    DurableModel disk = disks.get(node);
    if (disk == null) {
      throw new IllegalArgumentException("no node " + node);
    }
    return disk;
  }

  /// The committed entry at `index`, or null if there is none yet.
  public @Nullable Entry committed(long index) {
    return index <= committed.size() ? committed.get((int) index - 1) : null;
  }

  /// The entry with this id, or null if no node has written it.
  public @Nullable Entry written(EntryId id) {
    EntryInLog known = written.get(id);
    return known == null ? null : known.entry;
  }

  /// The size of the largest snapshot so far; 0 if there is none.
  public long snapshotBytesMax() {
    return snapshots.values().stream().mapToLong(Snapshot::bytes).max().orElse(0);
  }

  /// The committed members; empty before the first configuration entry.
  public Configuration members() {
    return history.members();
  }

  public MemberHistory history() {
    return history;
  }

  /// Records that a node has lost its disk, and with it its log, term and votes.
  public void lostDisk(NodeId node) {
    rolledBack(node, new DurableModel());
    lostDisks.add(node);
  }

  /// Records that a node's disk has an earlier content again.
  public void rolledBack(NodeId node, DurableModel content) {
    formerDisks.computeIfAbsent(node, _ -> new ArrayList<>()).add(disk(node));
    forgetful.remove(node);
    disks.put(node, content);
    votes.remove(node);
  }

  /// Takes over the past of the cluster from whose disks this one was copied.
  public void continueFrom(Safety original) {
    original.disks.forEach((node, disk) -> disks.put(node, disk.copy()));
    written.putAll(original.written);
    committed.addAll(original.committed);
    forgetful.addAll(original.forgetful);
    history.follow(original.members());
  }

  /// The index at which the request ran, or null.
  public @Nullable Long indexOf(RequestId request) {
    return requests.get(request);
  }

  /// Whether a state machine ran the command at this index. False for a repetition.
  public boolean hasRun(long index) {
    return applied.containsKey(index);
  }

  /// The highest index at which a state machine ran a command; 0 before the first one.
  public long lastRun() {
    return applied.isEmpty() ? 0 : applied.lastKey();
  }

  /// The reply of the state machine to the command at this index, which must have run.
  public Reply reply(long index) {
    return Objects.requireNonNull(applied.get(index)).reply();
  }

  /// Log Matching: an id belongs to the same entry in all logs, with the same entry before it.
  public void entryWritten(NodeId node, Entry entry, EntryId before) {
    if (link(entry, before)) {
      unseen.put(entry.id(), node);
    } else if (!node.equals(unseen.get(entry.id()))) {
      unseen.remove(entry.id());
    }
  }

  /// @return whether the entry is new
  private boolean link(Entry entry, EntryId before) {
    EntryInLog known = written.putIfAbsent(entry.id(), new EntryInLog(before, entry));
    if (isStrict && known != null && !(known.before.equals(before) && known.entry.equals(entry))) {
      throw new Violation(
          "log matching: %s follows %s in one log and differs or follows %s in another"
              .formatted(entry.id(), before, known.before));
    }
    return known == null;
  }

  /// Checks two successive configurations in a log.
  public void membersFollow(Configuration before, Configuration now) {
    if (isStrict) {
      overlap.check(before, now);
    }
  }

  /// Checks that a recovered entry was written before. A crash may remove entries, but adds none.
  public void entryRecovered(NodeId node, Entry entry, EntryId before) {
    Violation.unless(
        written.containsKey(entry.id()),
        "storage: node %s recovered %s, which was never written",
        node,
        entry.id());
    entryWritten(node, entry, before);
  }

  /// Checks a recovered entry without data: its id, length and checksum must be right.
  ///
  /// @return the original entry
  public Entry damagedEntryRecovered(NodeId node, DamagedEntry entry, EntryId before) {
    EntryInLog known = written.get(entry.id());
    if (known == null || !known.before.equals(before) || !entry.matches(known.entry)) {
      throw new Violation(
          "storage: node %s recovered damaged entry %s after %s, but no such entry was written"
              .formatted(node, entry.id(), before));
    }
    return known.entry;
  }

  /// Whether another node's disk holds an entry with its data.
  public boolean isIntactElsewhere(NodeId node, EntryId id) {
    return disks.entrySet().stream()
        .anyMatch(disk -> !disk.getKey().equals(node) && disk.getValue().holdsWhole(id));
  }

  /// Whether a node that is not removed has an entry of which no member holds an intact copy.
  public boolean hasLostEntry() {
    return disks.keySet().stream()
        .anyMatch(node -> !members().removed().contains(node) && knowsLostEntry(node, _ -> true));
  }

  /// Whether a node has a damaged entry of which none of these members holds an intact copy. It
  /// cannot ask other nodes, for example if the entry that has added them is damaged too.
  public boolean cannotRepair(NodeId node, Configuration members) {
    return knowsLostEntry(node, members::contains);
  }

  /// Whether a node can get a majority in spite of damaged disks. Voters do not count if they have
  /// a lost entry, have lost their disk or the snapshot before their log, or if their incarnation
  /// is not recorded.
  ///
  /// @param members those in the candidate's log, which apply even if they are not committed (§6)
  /// @param isNotAhead whether a voter runs, and its log is not newer than the candidate's
  public boolean canBeElected(
      NodeId candidate, Configuration members, Predicate<NodeId> isNotAhead) {
    Predicate<NodeId> counts =
        node ->
            members.hasTrustedIncarnation(node)
                && !cannotRepair(node, members)
                && !disk(node).lacksSnapshot()
                && !lostDisks.contains(node);
    return counts.test(candidate) && members.hasQuorum(counts.and(isNotAhead));
  }

  private boolean knowsLostEntry(NodeId node, Predicate<NodeId> isAsked) {
    return disk(node).rotten().stream().anyMatch(id -> isLost(id, isAsked));
  }

  private boolean isLost(EntryId id, Predicate<NodeId> isAsked) {
    return disks.entrySet().stream()
        .filter(disk -> isAsked.test(disk.getKey()) && !members().removed().contains(disk.getKey()))
        .noneMatch(disk -> disk.getValue().holdsWhole(id));
  }

  /// Records whether copies of the term and vote were damaged. Only then may a node lose both.
  public void mayForget(NodeId node, boolean rotten) {
    if (rotten) {
      forgetful.add(node);
    } else {
      forgetful.remove(node);
    }
  }

  /// @param last the last entry of the node's log
  public void hardStateRecovered(NodeId node, HardState synced, HardState recovered, EntryId last) {
    boolean excused = forgetful.contains(node) || synced.lost();
    boolean kept =
        (recovered.lost() && excused)
            || recovered.term() > synced.term()
            || (recovered.term() == synced.term()
                && (synced.vote() == null || synced.vote().equals(recovered.vote())));
    Violation.unless(
        kept, "durability: node %s synced %s and recovered %s", node, synced, recovered);
    if (recovered.lost()) {
      forgetUnseen(node, last);
    }
  }

  /// A node that lost its term may lead in it again, if no other node ever learned of it. Then the
  /// node may reuse the ids of the entries that it wrote in that term and lost.
  private void forgetUnseen(NodeId node, EntryId last) {
    List<EntryId> gone =
        unseen.tailMap(last).keySet().stream()
            .filter(it -> !it.equals(last) && node.equals(unseen.get(it)))
            .toList();
    for (EntryId id : gone) {
      unseen.remove(id);
      written.remove(id);
    }
  }

  /// Checks that a node gives one vote per term, even after crashes (§5.2), and that the vote is
  /// synced before it is sent. Records that others may now have the sent entries.
  public void sent(Message message) {
    if (message instanceof Message.AppendEntries append) {
      EntryId before = append.previous();
      for (Entry entry : append.entries()) {
        link(entry, before);
        unseen.remove(entry.id());
        before = entry.id();
      }
    }
    if (isStrict && message instanceof Message.VoteReply reply && reply.granted()) {
      checkVote(reply.from(), reply.to(), reply.term());
    }
  }

  private void checkVote(NodeId voter, NodeId to, long term) {
    NodeId other = votes.computeIfAbsent(voter, _ -> new TreeMap<>()).putIfAbsent(term, to);
    boolean isOnly = other == null || other.equals(to);
    Violation.unless(isOnly, "one vote: %s voted for %s and %s in term %d", voter, other, to, term);
    HardState synced = disk(voter).hardState();
    boolean isSynced = synced.term() > term || (synced.term() == term && to.equals(synced.vote()));
    Violation.unless(
        isSynced,
        "one vote: %s voted for %s in term %d, but its disk has %s",
        voter,
        to,
        term,
        synced);
  }

  /// Called before each turn of a node.
  public void turnBegins(Raft raft) {
    membersBefore.put(raft.id(), raft.members());
    if (raft.leads()) {
      lastOfLeaders.put(raft.id(), raft.last());
    } else {
      lastOfLeaders.remove(raft.id());
    }
  }

  /// Called after each turn of a node.
  public void turnEnded(Raft raft, long commitIndexBefore, long termBefore) {
    if (raft.term() < termBefore || raft.commitIndex() < commitIndexBefore) {
      throw new Violation(
          "monotonic: node %s went back from term %d, commit %d to %d, %d"
              .formatted(
                  raft.id(), termBefore, commitIndexBefore, raft.term(), raft.commitIndex()));
    }
    if (isStrict && raft.leads()) {
      checkLeader(raft);
      if (raft.term() == termBefore) {
        checkAppendOnly(raft);
      }
    }
    // A node that has installed a snapshot no longer knows the entries before it.
    long first = Math.max(commitIndexBefore + 1, raft.firstIndex() - 1);
    if (raft.firstIndex() - 1 > committed.size()) {
      throw new Violation(
          "snapshot: node %s has a snapshot up to entry %d, but only %d entries are committed"
              .formatted(raft.id(), raft.firstIndex() - 1, committed.size()));
    }
    for (long index = Math.max(1, first); index <= raft.commitIndex(); index++) {
      checkCommitted(raft, index);
    }
    justRun.forEach(this::checkOnce);
    justRun.clear();
  }

  /// Checks that no request runs twice, however often it is in the log.
  private void checkOnce(long index) {
    Entry entry = committed(index);
    if (!isStrict && entry != null && entry.kind() != Entry.Kind.COMMAND) {
      return; // Another node has committed another entry here.
    }
    if (entry == null) {
      throw new Violation(
          "state machine safety: the entry applied at " + index + " is not committed");
    }
    RequestId request = CommandEnvelope.decode(entry.data()).id();
    Long twice = requests.putIfAbsent(request, index);
    Violation.unless(
        !isStrict || twice == null, "once: %s ran at %s and at %d", request, twice, index);
  }

  /// Checks that a node starts with at least the state of its snapshot, or with none if that
  /// snapshot is damaged.
  public void recovered(NodeId node, EntryId applied, EntryId saved) {
    Violation.unless(
        applied.index() >= saved.index()
            || (disk(node).lacksSnapshot() && applied.equals(EntryId.NONE)),
        "durability: node %s had a snapshot at %s and starts from %s",
        node,
        saved,
        applied);
  }

  /// Checks that snapshots of the same entries are equal on all nodes, byte for byte.
  public void holds(NodeId node, Snapshot snapshot) {
    if (!snapshot.isIdentified()) {
      return;
    }
    Snapshot known = snapshots.putIfAbsent(snapshot.last().index(), snapshot);
    Violation.unless(
        known == null || known.equals(snapshot),
        "snapshot: node %s has the %s, another one the %s",
        node,
        snapshot,
        known);
  }

  /// Checks Election Safety and Leader Completeness. Because of Log Matching, a leader that has the
  /// last committed entry has all of them.
  private void checkLeader(Raft raft) {
    NodeId other = leaders.putIfAbsent(raft.term(), raft.id());
    if (other != null && !other.equals(raft.id())) {
      throw new Violation(
          "election safety: %s and %s lead term %d".formatted(other, raft.id(), raft.term()));
    }
    // A leader that does not yet know of its successors may lack their committed entries.
    if (other == null && !committed.isEmpty()) {
      EntryId last = committed.getLast().id();
      Violation.unless(
          last.term() > raft.term()
              || (raft.last().index() >= last.index() && raft.idAt(last.index()).equals(last)),
          "leader completeness: %s leads term %d without the committed %s",
          raft.id(),
          raft.term(),
          last);
    }
  }

  /// Leader Append-Only: a leader never overwrites or deletes entries in its log. Because of Log
  /// Matching, a leader that still has the last entry has all of them.
  private void checkAppendOnly(Raft raft) {
    EntryId last = lastOfLeaders.get(raft.id());
    if (last != null
        && (raft.last().index() < last.index() || !raft.idAt(last.index()).equals(last))) {
      throw new Violation(
          "leader append-only: %s leads term %d and no longer has %s"
              .formatted(raft.id(), raft.term(), last));
    }
  }

  private void checkCommitted(Raft raft, long index) {
    EntryId id = raft.idAt(index);
    Entry known = committed(index);
    if (known == null) {
      extendCommitted(raft, id);
    } else if (isStrict && !known.id().equals(id)) {
      throw new Violation(
          "state machine safety: node %s committed %s where %s is committed"
              .formatted(raft.id(), id, known));
    }
  }

  /// Records an entry that is committed for the first time, and checks that the disks of a quorum
  /// hold it.
  private void extendCommitted(Raft raft, EntryId id) {
    Configuration before = membersBefore.getOrDefault(raft.id(), raft.members());
    Violation.unless(
        !isStrict
            || raft.members().hasQuorum(node -> isDurable(node, id))
            || before.hasQuorum(node -> isDurable(node, id)),
        "commit: node %s committed %s, which is synced on too few of %s",
        raft.id(),
        id,
        raft.members());
    EntryInLog link = written.get(id);
    if (link == null) {
      throw new Violation("commit: node " + raft.id() + " committed " + id + ", never written");
    }
    committed.add(link.entry);
    if (link.entry.kind() == Entry.Kind.CONFIGURATION) {
      Configuration next = ConfigurationFormat.decode(link.entry.data());
      Predicate<NodeId> rejoins = node -> next.rejoinsOf(node) > members().rejoinsOf(node);
      // A node that lost its disk before it was recorded does not rejoin: it just gets its record.
      Predicate<NodeId> isNew =
          node ->
              next.incarnations().containsKey(node) && !members().incarnations().containsKey(node);
      lostDisks.removeIf(rejoins.or(isNew));
      formerDisks.keySet().removeIf(rejoins);
      history.follow(next);
    }
  }

  private boolean isDurable(NodeId node, EntryId id) {
    return (!lostDisks.contains(node) && disk(node).holds(id))
        || formerDisks.getOrDefault(node, List.of()).stream().anyMatch(it -> it.holds(id));
  }

  /// State Machine Safety: all nodes apply the same command at an index, with the same reply and
  /// the same resulting state.
  public void applied(NodeId node, long index, Applied now) {
    Applied known = applied.putIfAbsent(index, now);
    if (known == null) {
      justRun.add(index);
    }
    Violation.unless(
        !isStrict || known == null || known.equals(now),
        "state machine safety: node %s came to %s at %d, another one to %s",
        node,
        now,
        index,
        known);
  }
}
