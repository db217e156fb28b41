package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.RequestId;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.RepliesReply;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.security.Permissions;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.exec.ExecMachine;
import io.raftctl.statemachine.exec.Replies;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.RequestFormat;
import io.raftctl.transport.Link;
import io.raftctl.transport.MessageCounts;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node with its name and addresses, for all protocols.
///
/// @param members the addresses of all nodes of the cluster, this one included
/// @param traffic has the round-trip times to the peers
/// @param watch is woken when the members or their roles change
/// @param program the program that is the state machine, or null for the built-in one
/// @param store the built-in state machine, if it is the one of this node
/// @param attributes the name and URLs of this node, as clients of etcd see them
public record ServedNode(
    String cluster,
    NodeId id,
    SortedMap<NodeId, Address> members,
    Node node,
    FaultControl faults,
    MessageCounts traffic,
    MembersWatch watch,
    @Nullable ExecMachine program,
    @Nullable KeyValueStore store,
    Supplier<MemberAttributes> attributes) {
  private static final String FIRST_HALF =
      "the change of the voters is committed, but its last step did not end in time";

  /// The address of a node, or null if it is unknown.
  public @Nullable Address addressOf(@Nullable NodeId member) {
    return member == null ? null : members.get(member);
  }

  private SortedMap<String, Long> roundTripMicros() {
    TreeMap<String, Long> micros = new TreeMap<>();
    traffic
        .roundTrips
        .shortest()
        .forEach((peer, time) -> micros.put(peer.value(), time.toNanos() / 1_000));
    return micros;
  }

  public StatusReply status() {
    NodeStatus status = node.status();
    NodeId leader = status.leader();
    SortedSet<NodeId> awaited = status.awaitedTerms();
    MemberAttributes own = attributes.get();
    return StatusReply.newBuilder()
        .setCluster(cluster)
        .setId(id.value())
        .setAddress(String.valueOf(addressOf(id)))
        .setRole(status.role().text())
        .setTerm(status.term())
        .setCommitIndex(status.commitIndex())
        .setAppliedIndex(status.appliedIndex())
        .setLastIndex(status.lastIndex())
        .setLastTerm(status.lastTerm())
        .setFirstIndex(status.firstIndex())
        .setSnapshotIndex(status.snapshotIndex())
        .setDamage(status.damage().text())
        .setDiskFull(status.diskFull())
        .setMemoryFull(status.memoryFull())
        .setRejoining(awaited != null)
        .addAllAwaitedTerms(
            awaited == null ? List.of() : awaited.stream().map(NodeId::value).toList())
        .addAllMembersWithOldFormats(
            status.membersWithOldFormats().stream().map(NodeId::value).toList())
        .setFormats(FormatVersion.NEWEST)
        .setBlocked(faults.blocked())
        .setLeader(leader == null ? "" : leader.value())
        .addAllBlockedLinks(blockedLinks())
        .addAllUndropped(undropped())
        .setDroppedByFault(faults.dropped())
        .putAllRoundTripMicros(roundTripMicros())
        .setProgram(program == null ? "" : program.health().text())
        .setName(own.name())
        .addAllClientUrls(own.clientUrls())
        .build();
  }

  /// Refuses a request that a page of another web site may have sent through a browser.
  ///
  /// @param foreign decides this, given the hosts of the nodes
  public void requireNoForeignPage(Predicate<? super List<String>> foreign)
      throws RequestException {
    if (foreign.test(members.values().stream().map(Address::host).toList())) {
      throw RequestException.foreignPage();
    }
  }

  /// The replies of the program that is the state machine; empty for the built-in one.
  public RepliesReply replies(long first, int countMax) {
    RepliesReply.Builder reply = RepliesReply.newBuilder();
    if (program != null) {
      Replies.Slice slice = program.replies().from(first, countMax);
      reply.setFirstIndex(slice.first()).setFirstReply(slice.firstReply());
      for (long hash : slice.hashes()) {
        reply.addHashes(hash);
      }
    }
    return reply.build();
  }

  /// @throws RequestException if the command uses keys or leases that its client may not use, or
  ///   too many keys
  public void requireKeys(Permissions client, byte[] command) throws RequestException {
    String prefix = client.prefix();
    if (!prefix.isEmpty() && (program != null || !KeyValueStore.usesOnly(prefix, command))) {
      throw new RequestException(
          ErrorCode.DENIED,
          "%s may only use keys that begin with '%s'".formatted(client.holder(), prefix),
          "'raftctl token create' makes tokens for other keys");
    }
    List<Long> leases = prefix.isEmpty() ? List.of() : RequestFormat.attachedLeases(command);
    if (store != null && !leases.isEmpty()) {
      requireLeases(client, leases, store);
    }
    if (store != null && store.usesTooManyKeys(command)) {
      throw new RequestException(
          ErrorCode.INVALID,
          "the request concerns more than %d keys".formatted(KeySpace.KEYS_AT_ONCE_MAX),
          "use several requests");
    }
  }

  /// Refuses to attach a key to a lease of other clients. They could no longer renew the lease, and
  /// would lose their keys.
  private void requireLeases(Permissions client, List<Long> leases, KeyValueStore store)
      throws RequestException {
    NodeStatus now = node.status();
    if (!now.leads()) {
      // This node may not know all keys of the leases.
      throw RequestException.notLeader(now.leader(), addressOf(now.leader()));
    }
    if (!node.hasCaughtUp()) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "this leader may lack the latest entries, so it may not know all keys of the lease",
          "try again");
    }
    KeySpace keys = store.keySpace();
    if (keys != null && !keys.leasesAreWithin(Bytes.of(client.prefix()), leases)) {
      throw new RequestException(
          ErrorCode.DENIED,
          "%s may only use leases whose keys all begin with '%s'"
              .formatted(client.holder(), client.prefix()),
          "'raftctl lease grant' makes a new lease");
    }
  }

  /// @throws RequestException if the state machine answers no reads, or has not started
  public void checkReadable() throws RequestException {
    requireStartedProgram();
    if (program != null && !program.readable()) {
      throw new RequestException(
          ErrorCode.INVALID,
          "the state machine program does not support reads",
          "submit it as a command");
    }
  }

  /// @throws RequestException if the state machine has no snapshots, or has not started
  public void checkSavable() throws RequestException {
    requireStartedProgram();
    if (program != null && !program.savable()) {
      throw new RequestException(
          ErrorCode.INVALID,
          "the program that is the state machine has no snapshots",
          "use a program with snapshots (--exec-protocol jsonl, see docs/use/exec.md), or copy the"
              + " data directory of a stopped node, from which 'raftctl recover' makes a new"
              + " cluster");
    }
  }

  private void requireStartedProgram() throws RequestException {
    if (program != null && program.starting()) {
      throw new RequestException(
          ErrorCode.UNAVAILABLE, "the state machine program has not started", "try again");
    }
  }

  public FaultsReply faultsReply() {
    return FaultsReply.newBuilder()
        .setBlocked(faults.blocked())
        .addAllBlockedLinks(blockedLinks())
        .addAllUndropped(undropped())
        .build();
  }

  private List<String> undropped() {
    return faults.undropped().stream().map(NodeId::value).toList();
  }

  private List<String> blockedLinks() {
    return faults.links().stream().map(Link::toString).toList();
  }

  /// The answer to a command or a read that was not done.
  public RequestException problem(Answer outcome) {
    return switch (outcome) {
      case Answer.NotLeader notLeader ->
          RequestException.notLeader(notLeader.leader(), addressOf(notLeader.leader()));
      case Answer.Unavailable unavailable ->
          new RequestException(
              ErrorCode.UNAVAILABLE, unavailable.reason(), "nothing was changed; try again");
      case Answer.Denied denied ->
          new RequestException(ErrorCode.DENIED, denied.reason(), denied.hint());
      case Answer.Indeterminate indeterminate ->
          new RequestException(
              ErrorCode.INDETERMINATE,
              indeterminate.reason(),
              "send it again with the same request id, or run 'raftctl outcome'");
      case Answer.Known known -> problem(known.requestState());
      case Answer.Done done -> throw new AssertionError("nothing is wrong with " + done);
    };
  }

  /// The answer to a change of the members that was not done. Such a request has no id, and needs
  /// none.
  public RequestException problemOfChange(Answer outcome) {
    return outcome instanceof Answer.Indeterminate(String reason)
        ? new RequestException(
            ErrorCode.INDETERMINATE,
            reason,
            "check 'raftctl member ls', or repeat the change, which is safe")
        : problem(outcome);
  }

  /// The answer to a transfer of the leadership that did not end. Such a request has no id.
  public RequestException problemOfTransfer(Answer outcome) {
    return outcome instanceof Answer.Indeterminate(String reason)
        ? new RequestException(ErrorCode.INDETERMINATE, reason, "'raftctl status' shows the leader")
        : problem(outcome);
  }

  /// The reason why a command was not applied, by the record of its session.
  private static RequestException problem(RequestState requestState) {
    return switch (requestState) {
      case RequestState.Cancelled _ ->
          new RequestException(
              ErrorCode.CANCELLED,
              "the request was cancelled and will never be applied",
              "submit the command as a new request if you still want it");
      case RequestState.Forgotten _ ->
          new RequestException(
              ErrorCode.EXPIRED,
              "the session of the request has expired; this attempt was not applied, but an earlier"
                  + " one may have been",
              "if this was the first attempt, submit it again in a new session");
      case RequestState.Applied _, RequestState.NotYetApplied _ ->
          throw new AssertionError("no answer to a command: " + requestState);
    };
  }

  /// Changes the members, if this node leads.
  ///
  /// @param done receives the outcome, on any thread, also the caller's; must not block
  /// @throws RequestException if the request makes no sense
  public void change(MemberRequest requested, Duration timeout, Consumer<? super Answer> done)
      throws RequestException {
    NodeStatus now = node.status();
    if (!now.leads()) {
      done.accept(new Answer.NotLeader(now.leader()));
      return;
    }
    MembershipChange change = requested.from(now.members(), members);
    if (change == null && !settled(now)) {
      // The log already has the requested members, but the entry is not committed and may still be
      // removed.
      done.accept(new Answer.Unavailable("another change of the members is in progress"));
    } else if (change == null) {
      done.accept(new Answer.Done(new EntryId(now.term(), now.commitIndex()), Reply.ok("")));
    } else {
      long deadline = System.nanoTime() + timeout.toNanos();
      node.change(now.members(), change, timeout, outcome -> endChange(outcome, deadline, done));
    }
  }

  private static boolean settled(NodeStatus now) {
    return now.members().equals(now.committedMembers()) && !now.members().joint();
  }

  /// Whether the change has ended, or this node no longer leads and so cannot know its outcome.
  private static boolean isOver(NodeStatus now) {
    return settled(now) || !now.leads();
  }

  /// Whether the second entry of a change is not committed yet, or is not even in the log.
  private static boolean isHalf(NodeStatus now) {
    return now.members().joint() || now.committedMembers().joint();
  }

  /// A change of several voters takes two entries. The first one decides the change, the second
  /// one, which the leader adds, ends it. The client is answered after the second one.
  private void endChange(Answer outcome, long deadline, Consumer<? super Answer> done) {
    if (!(outcome instanceof Answer.Done) || !isHalf(node.status())) {
      done.accept(outcome);
      return;
    }
    Thread.ofVirtual()
        .name("change")
        .start(
            () -> {
              try {
                watch.await(() -> isOver(node.status()), deadline);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The interrupt ends the wait, too.
              }
              boolean whole = settled(node.status());
              done.accept(whole ? outcome : new Answer.Indeterminate(FIRST_HALF));
            });
  }

  /// The command of a request without `since` ([RequestHeader#since]). It counts as a first try, so
  /// `since` is the current commit index of this node, which the client could have known.
  public SessionCommand firstTry(RequestId id, byte[] command) {
    return new SessionCommand.Once(RequestHeader.first(id, node.status().commitIndex()), command);
  }
}
