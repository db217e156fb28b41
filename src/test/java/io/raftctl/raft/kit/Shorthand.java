package io.raftctl.raft.kit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.TermOpenings;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/// Short forms for nodes, entries and messages, so that tests look like the paper.
public final class Shorthand {
  public static final int ELECTION_TICKS = 10;
  public static final int HEARTBEAT_TICKS = 3;

  private Shorthand() {}

  public static NodeId id(int node) {
    return new NodeId(Integer.toString(node));
  }

  /// The settings of a node in a cluster of `nodes`, without an incarnation.
  public static RaftConfig config(
      int node, int nodes, RaftConfig.Features features, RaftConfig.Limits limits) {
    return config(node, NodeIncarnation.UNKNOWN, nodes, features, limits);
  }

  public static RaftConfig config(
      int node,
      long incarnation,
      int nodes,
      RaftConfig.Features features,
      RaftConfig.Limits limits) {
    List<NodeId> voters = new ArrayList<>();
    for (int voter = 1; voter <= nodes; voter++) {
      voters.add(id(voter));
    }
    return new RaftConfig(
        id(node),
        incarnation,
        voters,
        ELECTION_TICKS,
        HEARTBEAT_TICKS,
        features,
        limits,
        FormatVersion.FIRST,
        null,
        false);
  }

  /// The id of an entry, written as in the output: `at(3, 2)` is `3@2`, the third entry, of term 2.
  public static EntryId at(long index, long term) {
    return new EntryId(term, index);
  }

  public static Entry command(EntryId id, String text) {
    return new Entry(id, Entry.Kind.COMMAND, text.getBytes(UTF_8));
  }

  /// Entries from the first index on, in the notation of the paper: the term of each entry, and
  /// after a colon its command, if it has one.
  public static List<Entry> log(String terms) {
    return entriesFrom(1, terms);
  }

  /// The same, from `index` on.
  public static List<Entry> entriesFrom(long index, String terms) {
    List<Entry> entries = new ArrayList<>();
    for (String box : terms.isBlank() ? new String[0] : terms.strip().split(" +", -1)) {
      int colon = box.indexOf(':');
      long term = Long.parseLong(colon < 0 ? box : box.substring(0, colon));
      EntryId id = at(index + entries.size(), term);
      String text = box.substring(colon + 1);
      entries.add(
          colon < 0
              ? new Entry(id, Entry.Kind.NO_OP, new byte[0])
              : text.startsWith("{") ? configuration(id, text) : command(id, text));
    }
    return entries;
  }

  /// An entry in the notation of [#log].
  public static String box(Entry entry) {
    return switch (entry.kind()) {
      case NO_OP -> "" + entry.term();
      case COMMAND -> entry.term() + ":" + new String(entry.data(), UTF_8);
      case CONFIGURATION -> entry.term() + ":" + box(ConfigurationFormat.decode(entry.data()));
    };
  }

  /// The voters, then after `+` the outgoing voters, after `~` the learners, and after `-` the
  /// removed nodes.
  private static String box(Configuration members) {
    return "{%s+%s~%s-%s}"
        .formatted(
            ids(members.voters()),
            ids(members.outgoing()),
            ids(members.learners()),
            ids(members.removed()));
  }

  private static String ids(SortedSet<NodeId> nodes) {
    return String.join(",", nodes.stream().map(NodeId::value).toList());
  }

  private static Entry configuration(EntryId id, String text) {
    String[] lists = text.substring(1, text.length() - 1).split("[+~-]", -1);
    Configuration members =
        new Configuration(
            nodes(lists[0]),
            nodes(lists[1]),
            nodes(lists[2]),
            nodes(lists[3]),
            new TreeSet<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            FormatVersion.FIRST,
            ClusterIdentity.NONE,
            new TreeMap<>(),
            TermOpenings.NONE);
    return new Entry(id, Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(members));
  }

  /// The nodes in a list of ids with commas.
  public static SortedSet<NodeId> nodes(String ids) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    for (String id : ids.isEmpty() ? new String[0] : ids.split(",", -1)) {
      nodes.add(new NodeId(id));
    }
    return nodes;
  }

  /// Entries in the notation of [#log].
  public static String boxes(List<Entry> entries) {
    return String.join(" ", entries.stream().map(Shorthand::box).toList());
  }

  /// The content of a snapshot in these tests: all its entries in the notation of [#log]. Each
  /// configuration that has more than this notation shows follows in a line of Base64.
  public static byte[] encode(List<Entry> applied) {
    StringBuilder text = new StringBuilder(boxes(applied));
    for (Entry entry : applied) {
      if (entry.kind() == Entry.Kind.CONFIGURATION
          && !entriesFrom(entry.index(), box(entry)).contains(entry)) {
        text.append("\n" + entry.index() + " " + Base64.getEncoder().encodeToString(entry.data()));
      }
    }
    return text.toString().getBytes(UTF_8);
  }

  public static List<Entry> decode(byte[] snapshot) {
    List<String> lines = List.of(new String(snapshot, UTF_8).split("\n", -1));
    List<Entry> entries = log(lines.getFirst());
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split(" ", -1);
      int place = Integer.parseInt(fields[0]) - 1;
      byte[] data = Base64.getDecoder().decode(fields[1]);
      entries.set(place, new Entry(entries.get(place).id(), Entry.Kind.CONFIGURATION, data));
    }
    return entries;
  }

  public static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length);
    return (int) crc.getValue();
  }

  public static Message.RequestVote requestVote(int from, int to, long term, EntryId last) {
    return new Message.RequestVote(id(from), id(to), term, last, false, Message.VoteReply.ANY_RUN);
  }

  public static Message.VoteReply vote(int from, int to, long term, boolean granted) {
    return new Message.VoteReply(id(from), id(to), term, granted);
  }

  /// A request for a vote, or a vote, without its random run.
  public static Message withoutRun(Message message) {
    long any = Message.VoteReply.ANY_RUN;
    return switch (message) {
      case Message.RequestVote it ->
          new Message.RequestVote(it.from(), it.to(), it.term(), it.last(), it.transfer(), any);
      case Message.VoteReply it ->
          new Message.VoteReply(it.from(), it.to(), it.term(), it.granted(), it.incarnation(), any);
      default -> message;
    };
  }

  /// A leader's message with the entries after `previous`, in the notation of [#log].
  public static Message.AppendEntries append(
      int from, int to, long term, EntryId previous, String terms, long commitIndex) {
    List<Entry> entries = entriesFrom(previous.index() + 1, terms);
    return new Message.AppendEntries(id(from), id(to), term, previous, entries, commitIndex);
  }

  public static Message.AppendAccepted accepted(int from, int to, long term, long matchIndex) {
    return new Message.AppendAccepted(id(from), id(to), term, matchIndex, matchIndex, true);
  }

  public static Message.AppendRejected rejected(
      int from, int to, long term, EntryId previous, EntryId hint) {
    return new Message.AppendRejected(id(from), id(to), term, previous, hint);
  }

  public static Message.Heartbeat heartbeat(
      int from, int to, long term, long round, long commitIndex) {
    return new Message.Heartbeat(id(from), id(to), term, round, commitIndex);
  }

  public static Message.HeartbeatReply beat(int from, int to, long term, long round) {
    return new Message.HeartbeatReply(id(from), id(to), term, round, false, false);
  }
}
