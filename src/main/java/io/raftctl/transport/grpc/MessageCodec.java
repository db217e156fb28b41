package io.raftctl.transport.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.AppendAccepted;
import io.raftctl.proto.v1.AppendEntries;
import io.raftctl.proto.v1.AppendRejected;
import io.raftctl.proto.v1.EntriesReply;
import io.raftctl.proto.v1.EntryKind;
import io.raftctl.proto.v1.Heartbeat;
import io.raftctl.proto.v1.HeartbeatReply;
import io.raftctl.proto.v1.InstallSnapshot;
import io.raftctl.proto.v1.LogEntry;
import io.raftctl.proto.v1.PeerMessage;
import io.raftctl.proto.v1.PreVoteReply;
import io.raftctl.proto.v1.ReadIndexReply;
import io.raftctl.proto.v1.RequestChunk;
import io.raftctl.proto.v1.RequestEntries;
import io.raftctl.proto.v1.RequestPreVote;
import io.raftctl.proto.v1.RequestReadIndex;
import io.raftctl.proto.v1.RequestTerm;
import io.raftctl.proto.v1.RequestVote;
import io.raftctl.proto.v1.SnapshotName;
import io.raftctl.proto.v1.SnapshotStored;
import io.raftctl.proto.v1.TermReply;
import io.raftctl.proto.v1.TimeoutNow;
import io.raftctl.proto.v1.VoteReply;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotChunk;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.SnapshotMembers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Converts each [Message] to protobuf and back.
///
/// Decoding checks everything: the core sees only messages that a correct node could have sent.
final class MessageCodec {
  /// The largest valid number in a message, such as a term or an index. No cluster ever reaches it,
  /// sums of such numbers never overflow, and they fit into file names.
  static final long NUMBER_MAX = 1L << 59;

  private static final int MESSAGE_BYTES = 64;

  /// The largest valid number of nodes in a message. No cluster is that large. The limit protects
  /// the receiver, which may connect to each of these nodes.
  static final int NODES_MAX = 1024;

  /// The largest valid number of requested entries. No correct node requests that many. The limit
  /// protects the receiver, which looks up each entry.
  private static final int WANTED_MAX = 4096;

  /// The data of an entry have changed on their way. The checksum of TCP misses some of that.
  static final class CorruptEntryException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private CorruptEntryException() {
      super("an entry with a wrong checksum");
    }
  }

  private MessageCodec() {}

  /// The approximate size of the encoded message in bytes.
  static long sizeOf(Message message) {
    long bytes = MESSAGE_BYTES;
    if (message instanceof Message.WithChunk part) {
      bytes += part.chunk().length();
    }
    if (message instanceof Message.AppendEntries append) {
      bytes += Entry.size(append.entries());
    }
    if (message instanceof Message.EntriesReply reply) {
      bytes += Entry.size(reply.entries());
    }
    return bytes;
  }

  static PeerMessage encode(Message message) {
    PeerMessage.Builder wire = PeerMessage.newBuilder();
    if (message instanceof Message.WithTerm withTerm) {
      wire.setTerm(withTerm.term());
    }
    switch (message) {
      case Message.RequestVote m ->
          wire.setRequestVote(
              RequestVote.newBuilder()
                  .setLast(id(m.last()))
                  .setTransfer(m.transfer())
                  .setRun(m.run()));
      case Message.VoteReply m ->
          wire.setVoteReply(
              VoteReply.newBuilder()
                  .setGranted(m.granted())
                  .setIncarnation(m.incarnation())
                  .setRun(m.run()));
      case Message.AppendEntries m -> wire.setAppendEntries(appendEntries(m));
      case Message.AppendAccepted m ->
          wire.setAppendAccepted(
              AppendAccepted.newBuilder()
                  .setMatchIndex(m.matchIndex())
                  .setVouchedIndex(m.vouchedIndex())
                  .setHeldIndex(m.heldIndex())
                  .setUncounted(!m.counts())
                  .setWantsCommits(m.wantsCommits()));
      case Message.AppendRejected m ->
          wire.setAppendRejected(
              AppendRejected.newBuilder()
                  .setPrevious(id(m.previous()))
                  .setLastPossibleMatch(id(m.lastPossibleMatch())));
      case Message.WithChunk m -> wire.setInstallSnapshot(installSnapshot(m.chunk()));
      case Message.SnapshotStored m ->
          wire.setSnapshotStored(
              SnapshotStored.newBuilder().setLast(id(m.last())).setPosition(m.position()));
      case Message.Heartbeat m ->
          wire.setHeartbeat(
              Heartbeat.newBuilder()
                  .setRound(m.round())
                  .setCommitIndex(m.commitIndex())
                  .setCommitTerm(m.commitTerm())
                  .setIncarnation(m.incarnation()));
      case Message.HeartbeatReply m ->
          wire.setHeartbeatReply(
              HeartbeatReply.newBuilder()
                  .setRound(m.round())
                  .setShortOfRoom(m.shortOfRoom())
                  .setTakesDeletions(m.takesDeletions()));
      case Message.RequestPreVote m ->
          wire.setRequestPreVote(RequestPreVote.newBuilder().setLast(id(m.last())));
      case Message.PreVoteReply m ->
          wire.setPreVoteReply(
              PreVoteReply.newBuilder().setAskedTerm(m.askedTerm()).setGranted(m.granted()));
      case Message.TimeoutNow _ -> wire.setTimeoutNow(TimeoutNow.getDefaultInstance());
      case Message.RequestReadIndex m ->
          wire.setRequestReadIndex(
              RequestReadIndex.newBuilder().setNumber(m.number()).setCounted(m.counts()));
      case Message.ReadIndexReply m ->
          wire.setReadIndexReply(
              ReadIndexReply.newBuilder().setNumber(m.number()).setIndex(m.index()));
      case Message.RequestEntries m ->
          wire.setRequestEntries(
              RequestEntries.newBuilder()
                  .addAllWanted(ids(m.wanted()))
                  .setLostFront(m.lostFront()));
      case Message.EntriesReply m -> wire.setEntriesReply(entriesReply(m));
      case Message.RequestChunk m ->
          wire.setRequestChunk(
              RequestChunk.newBuilder().setSnapshot(name(m.snapshot())).setPosition(m.position()));
      case Message.RequestTerm m ->
          wire.setRequestTerm(RequestTerm.newBuilder().setNumber(m.number()));
      case Message.TermReply m ->
          wire.setTermReply(
              TermReply.newBuilder()
                  .setNumber(m.number())
                  .addAllMembers(m.members().stream().map(NodeId::value).toList())
                  .putAllAddresses(addresses(m)));
    }
    return wire.build();
  }

  private static AppendEntries.Builder appendEntries(Message.AppendEntries message) {
    return AppendEntries.newBuilder()
        .setPrevious(id(message.previous()))
        .addAllEntries(entries(message.entries()))
        .setCommitIndex(message.commitIndex());
  }

  private static List<LogEntry> entries(List<Entry> entries) {
    List<LogEntry> wire = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      wire.add(
          LogEntry.newBuilder()
              .setTerm(entry.term())
              .setIndex(entry.index())
              .setKind(kind(entry.kind()))
              // The data of an entry never change, so no copy is needed.
              .setData(UnsafeByteOperations.unsafeWrap(entry.data()))
              .setChecksum(Entry.checksum(entry.data()))
              .build());
    }
    return wire;
  }

  private static EntriesReply.Builder entriesReply(Message.EntriesReply message) {
    EntriesReply.Builder wire =
        EntriesReply.newBuilder()
            .addAllEntries(entries(message.entries()))
            .addAllLacking(ids(message.lacking()))
            .setFirstIndex(message.firstIndex());
    if (message.lostMembers() instanceof SnapshotMembers(long index, var members)) {
      byte[] data = ConfigurationFormat.encode(members);
      wire.getLostMembersBuilder()
          .setIndex(index)
          .setConfiguration(UnsafeByteOperations.unsafeWrap(data))
          .setChecksum(Entry.checksum(data));
    }
    return message.snapshot() == null ? wire : wire.setSnapshot(name(message.snapshot()));
  }

  private static SnapshotName.Builder name(Snapshot snapshot) {
    return SnapshotName.newBuilder()
        .setLast(id(snapshot.last()))
        .setBytes(snapshot.bytes())
        .setChecksum(snapshot.checksum());
  }

  private static InstallSnapshot.Builder installSnapshot(SnapshotChunk chunk) {
    return InstallSnapshot.newBuilder()
        .setLast(id(chunk.snapshot().last()))
        .setBytes(chunk.snapshot().bytes())
        .setChecksum(chunk.snapshot().checksum())
        .setPosition(chunk.position())
        .setData(UnsafeByteOperations.unsafeWrap(chunk.data()))
        .setDataChecksum(chunk.checksum());
  }

  private static EntryKind kind(Entry.Kind kind) {
    return switch (kind) {
      case NO_OP -> EntryKind.ENTRY_KIND_NO_OP;
      case COMMAND -> EntryKind.ENTRY_KIND_COMMAND;
      case CONFIGURATION -> EntryKind.ENTRY_KIND_CONFIGURATION;
    };
  }

  private static List<io.raftctl.proto.v1.EntryId> ids(List<EntryId> ids) {
    return ids.stream().map(MessageCodec::id).toList();
  }

  private static io.raftctl.proto.v1.EntryId id(EntryId id) {
    return io.raftctl.proto.v1.EntryId.newBuilder().setTerm(id.term()).setIndex(id.index()).build();
  }

  /// @param from,to the ends of the stream on which the message came
  /// @throws IllegalArgumentException if the message is invalid, with the reason in one line
  static Message decode(PeerMessage wire, NodeId from, NodeId to) {
    long term = number(wire.getTerm(), "term");
    return switch (wire.getKindCase()) {
      case REQUEST_VOTE ->
          new Message.RequestVote(
              from,
              to,
              term,
              id(wire.getRequestVote().getLast()),
              wire.getRequestVote().getTransfer(),
              wire.getRequestVote().getRun());
      case VOTE_REPLY -> {
        VoteReply reply = wire.getVoteReply();
        yield new Message.VoteReply(
            from, to, term, reply.getGranted(), reply.getIncarnation(), reply.getRun());
      }
      case APPEND_ENTRIES -> appendEntries(wire.getAppendEntries(), from, to, term);
      case APPEND_ACCEPTED -> appendAccepted(wire.getAppendAccepted(), from, to, term);
      case APPEND_REJECTED -> {
        AppendRejected rejected = wire.getAppendRejected();
        yield new Message.AppendRejected(
            from, to, term, id(rejected.getPrevious()), id(rejected.getLastPossibleMatch()));
      }
      case INSTALL_SNAPSHOT -> installSnapshot(wire.getInstallSnapshot(), from, to, term);
      case SNAPSHOT_STORED ->
          new Message.SnapshotStored(
              from,
              to,
              term,
              id(wire.getSnapshotStored().getLast()),
              number(wire.getSnapshotStored().getPosition(), "position"));
      case HEARTBEAT -> {
        Heartbeat heartbeat = wire.getHeartbeat();
        yield new Message.Heartbeat(
            from,
            to,
            term,
            number(heartbeat.getRound(), "round"),
            number(heartbeat.getCommitIndex(), "commit index"),
            number(heartbeat.getCommitTerm(), "term"),
            heartbeat.getIncarnation());
      }
      case HEARTBEAT_REPLY -> {
        HeartbeatReply reply = wire.getHeartbeatReply();
        long round = number(reply.getRound(), "round");
        yield new Message.HeartbeatReply(
            from, to, term, round, reply.getShortOfRoom(), reply.getTakesDeletions());
      }
      case REQUEST_PRE_VOTE ->
          new Message.RequestPreVote(from, to, term, id(wire.getRequestPreVote().getLast()));
      case PRE_VOTE_REPLY -> {
        PreVoteReply reply = wire.getPreVoteReply();
        long askedTerm = number(reply.getAskedTerm(), "term");
        yield new Message.PreVoteReply(from, to, term, askedTerm, reply.getGranted());
      }
      case TIMEOUT_NOW -> new Message.TimeoutNow(from, to, term);
      case REQUEST_READ_INDEX ->
          new Message.RequestReadIndex(
              from,
              to,
              term,
              number(wire.getRequestReadIndex().getNumber(), "number"),
              wire.getRequestReadIndex().getCounted());
      case READ_INDEX_REPLY -> {
        ReadIndexReply reply = wire.getReadIndexReply();
        yield new Message.ReadIndexReply(
            from, to, term, number(reply.getNumber(), "number"), number(reply.getIndex(), "index"));
      }
      case REQUEST_ENTRIES -> requestEntries(wire.getRequestEntries(), from, to);
      case ENTRIES_REPLY -> entriesReply(wire.getEntriesReply(), from, to);
      case REQUEST_CHUNK -> requestChunk(wire.getRequestChunk(), from, to);
      case REQUEST_TERM ->
          new Message.RequestTerm(
              from, to, term, number(wire.getRequestTerm().getNumber(), "number"));
      case TERM_REPLY -> termReply(wire.getTermReply(), from, to, term);
      case KIND_NOT_SET -> throw new IllegalArgumentException("a message of an unknown kind");
    };
  }

  private static Message requestEntries(RequestEntries wire, NodeId from, NodeId to) {
    if (wire.getWantedCount() > WANTED_MAX) {
      throw new IllegalArgumentException(wire.getWantedCount() + " entries wanted at once");
    }
    List<EntryId> wanted = idsOf(wire.getWantedList());
    if (wire.getLostFront() && wanted.isEmpty()) {
      throw new IllegalArgumentException(
          "a request for the lost beginning of a log names no entry");
    }
    return new Message.RequestEntries(from, to, wanted, wire.getLostFront());
  }

  private static Map<String, String> addresses(Message.TermReply message) {
    TreeMap<String, String> addresses = new TreeMap<>();
    message.addresses().forEach((node, at) -> addresses.put(node.value(), at));
    return addresses;
  }

  private static Message termReply(TermReply wire, NodeId from, NodeId to, long term) {
    int nodes = Math.max(wire.getMembersCount(), wire.getAddressesCount());
    if (nodes > NODES_MAX) {
      throw new IllegalArgumentException("a cluster of " + nodes + " nodes");
    }
    List<NodeId> members = wire.getMembersList().stream().map(NodeId::new).toList();
    TreeMap<NodeId, String> addresses = new TreeMap<>();
    wire.getAddressesMap()
        .forEach((node, at) -> addresses.put(new NodeId(node), Address.parse(at).toString()));
    return new Message.TermReply(
        from, to, term, number(wire.getNumber(), "number"), members, addresses);
  }

  /// On the wire, the answer to a request for a chunk is an InstallSnapshot without a term.
  private static Message installSnapshot(InstallSnapshot wire, NodeId from, NodeId to, long term) {
    Snapshot snapshot =
        new Snapshot(id(wire.getLast()), number(wire.getBytes(), "length"), wire.getChecksum());
    long position = number(wire.getPosition(), "position");
    ByteBuffer data = wire.getData().asReadOnlyByteBuffer();
    if (!data.hasRemaining() && position < snapshot.bytes()) {
      throw new IllegalArgumentException("an empty chunk in the middle of a snapshot");
    }
    SnapshotChunk chunk = new SnapshotChunk(snapshot, position, data, wire.getDataChecksum());
    return term == 0
        ? new Message.ChunkReply(from, to, chunk)
        : new Message.InstallSnapshot(from, to, term, chunk);
  }

  private static Message appendAccepted(AppendAccepted wire, NodeId from, NodeId to, long term) {
    long matchIndex = number(wire.getMatchIndex(), "match index");
    long vouchedIndex = Math.max(matchIndex, number(wire.getVouchedIndex(), "vouched index"));
    long heldIndex = Math.max(vouchedIndex, number(wire.getHeldIndex(), "held index"));
    return new Message.AppendAccepted(
        from,
        to,
        term,
        matchIndex,
        vouchedIndex,
        heldIndex,
        !wire.getUncounted(),
        wire.getWantsCommits());
  }

  private static Message entriesReply(EntriesReply wire, NodeId from, NodeId to) {
    return new Message.EntriesReply(
        from,
        to,
        entriesOf(wire.getEntriesList()),
        idsOf(wire.getLackingList()),
        number(wire.getFirstIndex(), "index"),
        wire.hasSnapshot() ? named(wire.getSnapshot()) : null,
        wire.hasLostMembers() ? snapshotMembers(wire.getLostMembers()) : null);
  }

  private static SnapshotMembers snapshotMembers(io.raftctl.proto.v1.SnapshotMembers wire) {
    byte[] data = wire.getConfiguration().toByteArray();
    if (wire.getChecksum() != Entry.checksum(data)) {
      throw new CorruptEntryException();
    }
    return new SnapshotMembers(number(wire.getIndex(), "index"), ConfigurationFormat.decode(data));
  }

  private static Message requestChunk(RequestChunk wire, NodeId from, NodeId to) {
    Snapshot snapshot = named(wire.getSnapshot());
    long position = number(wire.getPosition(), "position");
    return new Message.RequestChunk(from, to, snapshot, position);
  }

  private static Snapshot named(SnapshotName wire) {
    return new Snapshot(id(wire.getLast()), number(wire.getBytes(), "length"), wire.getChecksum());
  }

  private static Message appendEntries(AppendEntries wire, NodeId from, NodeId to, long term) {
    List<Entry> entries = entriesOf(wire.getEntriesList());
    EntryId previous = id(wire.getPrevious());
    long commitIndex = number(wire.getCommitIndex(), "commit index");
    return new Message.AppendEntries(from, to, term, previous, entries, commitIndex);
  }

  private static List<Entry> entriesOf(List<LogEntry> wire) {
    List<Entry> entries = new ArrayList<>(wire.size());
    for (LogEntry entry : wire) {
      EntryId id = new EntryId(number(entry.getTerm(), "term"), number(entry.getIndex(), "index"));
      byte[] data = entry.getData().toByteArray();
      if (entry.getChecksum() != Entry.checksum(data)) {
        throw new CorruptEntryException();
      }
      Entry.Kind kind = kind(entry.getKind());
      if (kind == Entry.Kind.CONFIGURATION) {
        // The core interprets configuration entries as soon as it has them, so they must be valid.
        var _ = ConfigurationFormat.decode(data);
      }
      entries.add(new Entry(id, kind, data));
    }
    return entries;
  }

  private static Entry.Kind kind(EntryKind wire) {
    return switch (wire) {
      case ENTRY_KIND_NO_OP -> Entry.Kind.NO_OP;
      case ENTRY_KIND_COMMAND -> Entry.Kind.COMMAND;
      case ENTRY_KIND_CONFIGURATION -> Entry.Kind.CONFIGURATION;
      case UNRECOGNIZED -> throw new IllegalArgumentException("an entry of an unknown kind");
    };
  }

  private static List<EntryId> idsOf(List<io.raftctl.proto.v1.EntryId> wire) {
    return wire.stream().map(MessageCodec::id).toList();
  }

  private static EntryId id(io.raftctl.proto.v1.EntryId wire) {
    return new EntryId(number(wire.getTerm(), "term"), number(wire.getIndex(), "index"));
  }

  /// Checks an unsigned number. Numbers above the range of a long arrive as negative ones.
  private static long number(long wire, String name) {
    if (wire < 0 || wire > NUMBER_MAX) {
      throw new IllegalArgumentException(
          "an impossible " + name + ": " + Long.toUnsignedString(wire));
    }
    return wire;
  }
}
