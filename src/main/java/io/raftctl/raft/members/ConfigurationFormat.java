package io.raftctl.raft.members;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.TermOpenings.Opening;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The data of a configuration entry. A snapshot holds the members in the same form.
///
/// ```
/// configuration  byte version; in version 6 byte isNoOp; then voters, outgoing, learners,
///                removed, joining, a list each; addresses; from version 3 on incarnations;
///                from version 4 on int formats; from version 5 on identity and rejoins;
///                in version 6 openings
/// list           int count, then ids
/// addresses      int count, then for each member: id, short length, address in UTF-8
/// incarnations   int count, then for each member: id, long incarnation
/// identity       byte kind, long origin, founders in the form of incarnations
/// rejoins        int count, then for each node: id, long number
/// openings       int count, then for each: long term, long index, long run
/// id             byte length, ASCII
/// ```
///
/// Each configuration is written in the oldest version that has a place for its content. Versions 4
/// to 6 are written only if all members understand them ([FormatVersion]).
public final class ConfigurationFormat {

  private static final byte WITHOUT_INCARNATIONS = 2;
  private static final byte WITHOUT_FORMATS = 3;
  private static final byte WITHOUT_IDENTITY = 4;
  private static final byte WITHOUT_OPENINGS = 5;
  private static final byte VERSION = 6;

  /// The version, the sizes of the five lists and four maps, the version of the formats, and the
  /// kind and origin of the identity.
  private static final int FIXED_BYTES = 1 + 9 * 4 + 4 + 1 + 8;

  /// The bytes of an opening, and those that a configuration with openings needs besides.
  private static final int OPENING_BYTES = 3 * 8;

  private static final int OPENINGS_FIXED_BYTES = 1 + 4;

  /// The most bytes that a `char` takes in UTF-8.
  private static final int UTF_8_BYTES_MAX = 3;

  private ConfigurationFormat() {}

  public static byte[] encode(Configuration configuration) {
    return encode(configuration, false);
  }

  /// @param isNoOp whether it only opens a term, and has the members of the configuration before
  public static byte[] encode(Configuration configuration, boolean isNoOp) {
    byte version = version(configuration);
    ByteBuffer buffer = ByteBuffer.allocate(nextBytesMax(configuration)).put(version);
    if (version == VERSION) {
      buffer.put((byte) (isNoOp ? 1 : 0));
    }
    put(configuration.voters(), buffer);
    put(configuration.outgoing(), buffer);
    put(configuration.learners(), buffer);
    put(configuration.removed(), buffer);
    put(configuration.joining(), buffer);
    buffer.putInt(configuration.addresses().size());
    for (Map.Entry<NodeId, String> member : configuration.addresses().entrySet()) {
      byte[] address = member.getValue().getBytes(StandardCharsets.UTF_8);
      put(member.getKey(), buffer).putShort((short) address.length).put(address);
    }
    if (version >= WITHOUT_FORMATS) {
      putNumbers(configuration.incarnations(), buffer);
    }
    if (version >= WITHOUT_IDENTITY) {
      buffer.putInt(configuration.formats());
    }
    if (version >= WITHOUT_OPENINGS) {
      ClusterIdentity identity = configuration.identity();
      buffer.put((byte) identity.kind().code()).putLong(identity.origin());
      putNumbers(identity.founders(), buffer);
      putNumbers(configuration.rejoins(), buffer);
    }
    if (version == VERSION) {
      putOpenings(configuration.openings(), buffer);
    }
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  /// An upper limit for the bytes of this configuration, and of the next one if it adds no nodes.
  public static int nextBytesMax(Configuration now) {
    return FIXED_BYTES
        + bytesMax(now.voters())
        + bytesMax(now.outgoing())
        + bytesMax(now.learners())
        + bytesMax(now.removed())
        + bytesMax(now.addresses())
        + OPENINGS_FIXED_BYTES
        + OPENING_BYTES * (now.openings().all().size() + 1);
  }

  /// An upper limit for the bytes that a change can add to [#nextBytesMax(Configuration)].
  public static int bytesMax(MembershipChange change) {
    return bytesMax(change.voters()) + bytesMax(change.learners()) + bytesMax(change.addresses());
  }

  /// Each node is in two lists at most, and has an address, an incarnation and a number of rejoins.
  /// It may be a founder, and each founder is a member or a removed node.
  private static int bytesMax(Collection<NodeId> nodes) {
    int bytes = 0;
    for (NodeId node : nodes) {
      bytes += 6 * size(node) + 2 + 3 * 8;
    }
    return bytes;
  }

  private static int bytesMax(SortedMap<NodeId, String> addresses) {
    int bytes = 0;
    for (String address : addresses.values()) {
      bytes += UTF_8_BYTES_MAX * address.length();
    }
    return bytes;
  }

  /// The oldest version that has a place for everything in the configuration.
  private static byte version(Configuration configuration) {
    if (!configuration.openings().all().isEmpty()) {
      return VERSION;
    }
    if (configuration.identity().isFounded()) {
      return WITHOUT_OPENINGS;
    }
    if (configuration.formats() > FormatVersion.FIRST) {
      return WITHOUT_IDENTITY;
    }
    return configuration.incarnations().isEmpty() ? WITHOUT_INCARNATIONS : WITHOUT_FORMATS;
  }

  private static int size(NodeId node) {
    return 1 + node.value().length();
  }

  private static void putNumbers(SortedMap<NodeId, Long> numbers, ByteBuffer buffer) {
    buffer.putInt(numbers.size());
    numbers.forEach((node, number) -> put(node, buffer).putLong(number));
  }

  private static void putOpenings(TermOpenings openings, ByteBuffer buffer) {
    buffer.putInt(openings.all().size());
    for (Opening opening : openings.all()) {
      buffer.putLong(opening.id().term()).putLong(opening.id().index()).putLong(opening.run());
    }
  }

  private static void put(Collection<NodeId> nodes, ByteBuffer buffer) {
    buffer.putInt(nodes.size());
    nodes.forEach(node -> put(node, buffer));
  }

  private static ByteBuffer put(NodeId node, ByteBuffer buffer) {
    byte[] id = node.value().getBytes(StandardCharsets.US_ASCII);
    return buffer.put((byte) id.length).put(id);
  }

  /// @throws IllegalArgumentException if the bytes are no configuration of a known version, or if
  ///   the cluster writes formats that this release does not know
  public static Configuration decode(byte[] data) {
    byte version = data.length == 0 ? 0 : data[0];
    if (version < WITHOUT_INCARNATIONS || version > VERSION) {
      throw newer();
    }
    try {
      ByteBuffer buffer = afterHeader(data);
      SortedSet<NodeId> voters = nodes(buffer);
      SortedSet<NodeId> outgoing = nodes(buffer);
      SortedSet<NodeId> learners = nodes(buffer);
      SortedSet<NodeId> removed = nodes(buffer);
      Configuration configuration =
          new Configuration(
              voters,
              outgoing,
              learners,
              removed,
              nodes(buffer),
              addresses(buffer),
              version == WITHOUT_INCARNATIONS ? new TreeMap<>() : numbers(buffer),
              version >= WITHOUT_IDENTITY ? buffer.getInt() : FormatVersion.FIRST,
              version >= WITHOUT_OPENINGS ? identity(buffer) : ClusterIdentity.NONE,
              version >= WITHOUT_OPENINGS ? numbers(buffer) : new TreeMap<>(),
              version == VERSION ? openings(buffer) : TermOpenings.NONE);
      if (configuration.formats() > FormatVersion.NEWEST) {
        throw newer();
      }
      if (buffer.hasRemaining()) {
        throw new IllegalArgumentException("a configuration has bytes after its end");
      }
      return configuration;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a configuration ends too early", e);
    }
  }

  private static ByteBuffer afterHeader(byte[] data) {
    ByteBuffer buffer = ByteBuffer.wrap(data);
    if (buffer.get() == VERSION) {
      buffer.get();
    }
    return buffer;
  }

  /// Whether a configuration only opens a term.
  public static boolean isNoOp(byte[] data) {
    return data.length > 1 && data[0] == VERSION && data[1] != 0;
  }

  /// Whether the first bytes of a configuration show that it is joint.
  public static boolean isJoint(byte[] start) {
    try {
      ByteBuffer buffer = afterHeader(start);
      nodes(buffer);
      return buffer.getInt() > 0;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return false; // The bytes end among the voters.
    }
  }

  /// The version of the formats that a damaged configuration allowed, as its first byte shows.
  ///
  /// If that byte is damaged, too, the answer is [FormatVersion#RELEASE_0_2]. It is wrong for a
  /// cluster of release 0.1.0, whose store then counts revisions from this entry on. The other
  /// answer would be worse: a store without revisions ignores all requests that need them.
  public static int formatsOfDamaged(byte first) {
    boolean old = first == WITHOUT_INCARNATIONS || first == WITHOUT_FORMATS;
    return old ? FormatVersion.FIRST : FormatVersion.RELEASE_0_2;
  }

  private static IllegalArgumentException newer() {
    return new IllegalArgumentException(
        "a configuration of a newer release; upgrade this node before it joins the cluster");
  }

  private static SortedSet<NodeId> nodes(ByteBuffer buffer) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    for (int left = count(buffer); left > 0; left--) {
      if (!nodes.add(node(buffer))) {
        throw new IllegalArgumentException("a configuration names a node twice");
      }
    }
    return nodes;
  }

  private static SortedMap<NodeId, String> addresses(ByteBuffer buffer) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    for (int left = count(buffer); left > 0; left--) {
      NodeId node = node(buffer);
      byte[] address = new byte[Short.toUnsignedInt(buffer.getShort())];
      buffer.get(address);
      if (addresses.put(node, new String(address, StandardCharsets.UTF_8)) != null) {
        throw new IllegalArgumentException("a configuration has two addresses for a node");
      }
    }
    return addresses;
  }

  private static ClusterIdentity identity(ByteBuffer buffer) {
    return new ClusterIdentity(
        ClusterIdentity.Kind.of(buffer.get()), buffer.getLong(), numbers(buffer));
  }

  private static TermOpenings openings(ByteBuffer buffer) {
    List<Opening> all = new ArrayList<>();
    for (int left = count(buffer); left > 0; left--) {
      all.add(new Opening(new EntryId(buffer.getLong(), buffer.getLong()), buffer.getLong()));
    }
    return new TermOpenings(all);
  }

  private static SortedMap<NodeId, Long> numbers(ByteBuffer buffer) {
    SortedMap<NodeId, Long> numbers = new TreeMap<>();
    for (int left = count(buffer); left > 0; left--) {
      if (numbers.put(node(buffer), buffer.getLong()) != null) {
        throw new IllegalArgumentException("a configuration names a node twice");
      }
    }
    return numbers;
  }

  private static int count(ByteBuffer buffer) {
    int count = buffer.getInt();
    if (count < 0 || count > buffer.remaining()) {
      throw new IllegalArgumentException("a configuration of " + count + " nodes");
    }
    return count;
  }

  private static NodeId node(ByteBuffer buffer) {
    byte[] id = new byte[Byte.toUnsignedInt(buffer.get())];
    buffer.get(id);
    return new NodeId(new String(id, StandardCharsets.US_ASCII));
  }
}
