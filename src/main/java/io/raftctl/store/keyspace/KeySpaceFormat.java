package io.raftctl.store.keyspace;

import static io.raftctl.store.history.EventFormat.DELETION;
import static io.raftctl.store.history.EventFormat.FIRST;
import static io.raftctl.store.history.EventFormat.LEASED;
import static io.raftctl.store.request.FieldFormat.require;

import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateOutput;
import io.raftctl.store.history.BlockOutput;
import io.raftctl.store.history.EventFormat;
import io.raftctl.store.keyspace.KeyHistory.Chunk;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// A key space in a snapshot: the keys at the beginning of the history ([KeyHistory#first]), and
/// all events since then. [FieldFormat] has the common parts.
///
/// ```
/// state   version (1 byte)  in version 4: historyBytes (8)  isAtQuota (1)
///         compacted (8)  number of leases (8)  lease …, ids ascending
///         number of keys (8)  pair …, keys ascending  long history (1)  chunk …  -1 (8)
///         alarm …, each as 1 (1 byte) and its member (8)
///         2 (1 byte) if counters can expire
/// lease   id (8)  ttlSeconds (8)  remainingSeconds (8)
/// chunk   revision at its beginning (8)  number of events (4)  event …
/// event   flags (1 byte): 1 deletion, 2 first event of its revision, 4 attached to a lease
///         key (bytes)  value (bytes), unless it is a deletion  lease (8), if there is one
/// ```
///
/// The chunks are kept as they are, because they decide which revisions are dropped next. In
/// version 2, each chunk begins where the previous one ends. From version 3 on it may begin later.
///
/// A checkpoint of a history with blocks differs as [SealedFormat] describes.
///
/// Until the store records revisions, the format is version 1, that of release 0.1.0: version (1
/// byte), number of keys (8), then key (bytes) and value (bytes) of each, in the order of
/// [KeySpace#pairsInTextOrder].
public final class KeySpaceFormat {
  private static final int WITHOUT_REVISIONS = 1;
  static final int VERSION = 2;

  /// The version of a state whose history has revisions that a restore has skipped.
  static final int WITH_GAPS = 3;

  /// The version of a state whose settings are not the default ones.
  static final int WITH_SETTINGS = 4;

  private static final long END = -1;

  private static final int ALARM = 1;
  private static final int EXPIRING_COUNTERS = 2;

  private KeySpaceFormat() {}

  static void write(KeySpace space, OutputStream target) throws IOException {
    DataOutputStream out = StateOutput.of(target);
    if (space.hasRevisions()) {
      writeHistory(space, out);
    } else {
      out.writeByte(WITHOUT_REVISIONS);
      out.writeLong(space.pairs().size());
      for (KeyValue pair : space.pairsInTextOrder(Bytes.EMPTY)) {
        FieldFormat.write(pair.key(), out);
        FieldFormat.writeValue(pair, out);
      }
    }
    out.flush();
  }

  private static void writeHistory(KeySpace space, DataOutputStream out) throws IOException {
    KeyHistory history = space.history();
    SealedFormat sealed =
        out instanceof BlockOutput checkpoint && !space.blocks().isEmpty()
            ? new SealedFormat(history, checkpoint)
            : null;
    if (sealed != null) {
      sealed.writeDescription();
    }
    if (space.settings().equals(Request.Settings.DEFAULT)) {
      out.writeByte(space.history().hasGaps() ? WITH_GAPS : VERSION);
    } else {
      out.writeByte(WITH_SETTINGS);
      out.writeLong(space.settings().historyBytes());
      out.writeBoolean(space.settings().isAtQuota());
    }
    out.writeLong(space.compactedRevision());
    out.writeLong(space.leases().size());
    for (Lease lease : space.leases().values()) {
      out.writeLong(lease.id());
      out.writeLong(lease.ttlSeconds());
      out.writeLong(lease.remainingSeconds());
    }
    if (sealed == null) {
      Collection<KeyValue> first = history.at(history.first(), KeyRange.ALL, space.pairs());
      out.writeLong(first.size());
      for (KeyValue pair : first) {
        FieldFormat.write(pair, out);
      }
    } else {
      sealed.writeFirstKeys();
    }
    out.writeBoolean(history.isLong());
    for (Chunk chunk : history.chunks()) {
      if (sealed != null && chunk.start() < history.sealed().end()) {
        sealed.writeChunk(chunk);
      } else {
        out.writeLong(chunk.start());
        writeEvents(history.eventsOf(chunk), chunk.start(), out);
      }
    }
    out.writeLong(END);
    for (long member : space.alarms()) {
      out.writeByte(ALARM);
      out.writeLong(member);
    }
    if (space.hasExpiringCounters()) {
      out.writeByte(EXPIRING_COUNTERS);
    }
  }

  static void writeEvents(List<KeyChange> events, long start, DataOutputStream out)
      throws IOException {
    out.writeInt(events.size());
    long revision = start;
    for (KeyChange event : events) {
      KeyValue pair = event.pair();
      out.writeByte(EventFormat.flags(pair, revision));
      FieldFormat.write(pair.key(), out);
      if (!pair.isDeletion()) {
        FieldFormat.writeValue(pair, out);
      }
      if (pair.lease() != 0) {
        out.writeLong(pair.lease());
      }
      revision = pair.modRevision();
    }
  }

  /// @throws IOException if the bytes have an unknown version or are incomplete
  public static KeySpace read(InputStream written) throws IOException {
    DataInputStream in = written instanceof StateInput it ? it : new DataInputStream(written);
    int version = in.readUnsignedByte();
    if (version == SealedFormat.MARK && in instanceof StateInput checkpoint) {
      SealedFormat.Description sealed = SealedFormat.readDescription(checkpoint);
      return readHistory(in, in.readUnsignedByte(), sealed);
    }
    if (version >= VERSION && version <= WITH_SETTINGS) {
      return readHistory(in, version, null);
    }
    if (version != WITHOUT_REVISIONS) {
      throw new IOException(
          "the store's state has the version %d, and this raftctl knows versions up to %d"
              .formatted(version, WITH_SETTINGS));
    }
    KeyTree pairs = KeyTree.EMPTY;
    for (long left = in.readLong(); left > 0; left--) {
      pairs = pairs.with(FieldFormat.withValue(FieldFormat.bytes(in), in));
    }
    var policy = KeySpace.Policy.DEFAULT;
    return KeySpace.of(
        0, KeySpace.NOT_COMPACTED, pairs, TreePMap.empty(), KeyHistory.startingAt(0), policy);
  }

  /// Reads only the revision and the number of keys. Null if the state is not that of a store.
  public static KeyCensus.@Nullable Count count(InputStream written) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(written));
    int version = in.read();
    if (version < VERSION || version > WITH_SETTINGS) {
      return version == WITHOUT_REVISIONS ? new KeyCensus.Count(0, in.readLong()) : null;
    }
    in.skipNBytes(
        (version == WITH_SETTINGS ? Long.BYTES + 1 : 0) + Long.BYTES); // Up to the leases.
    in.skipNBytes(in.readLong() * 3 * Long.BYTES);
    KeyCensus census = new KeyCensus();
    for (long left = in.readLong(); left > 0; left--) {
      census.add(FieldFormat.pair(in));
    }
    in.skipNBytes(1); // Whether the history is long.
    long revision = 0;
    for (long start = in.readLong(); start != END; start = in.readLong()) {
      revision = start;
      for (int left = in.readInt(); left > 0; left--) {
        int flags = in.readUnsignedByte();
        revision += (flags & FIRST) == 0 ? 0 : 1;
        census.add(pair(flags, revision, FieldFormat.bytes(in), null, in));
      }
    }
    return census.finish(revision);
  }

  private static KeySpace readHistory(
      DataInputStream in, int version, SealedFormat.@Nullable Description sealed)
      throws IOException {
    Request.Settings settings =
        version == WITH_SETTINGS
            ? new Request.Settings(in.readLong(), in.readBoolean())
            : Request.Settings.DEFAULT;
    long compacted = in.readLong();
    TreePMap<Long, Lease> leases = TreePMap.empty();
    for (long left = in.readLong(); left > 0; left--) {
      long id = in.readLong();
      long ttlSeconds = in.readLong();
      require(ttlSeconds >= Lease.TTL_SECONDS_MIN && ttlSeconds <= Lease.TTL_SECONDS_MAX);
      Lease lease = Lease.granted(id, ttlSeconds).withRemaining(in.readLong());
      leases = leases.plus(id, lease);
    }
    HistoryReader reader = new HistoryReader(in, sealed);
    boolean isLong = in.readBoolean();
    for (long start = in.readLong(); start != END; start = in.readLong()) {
      reader.readChunk(start, version >= WITH_GAPS);
    }
    KeyHistory history = reader.history();
    long revision = history.open().end();
    require(revision != 0);
    TreePSet<Long> alarms = TreePSet.empty();
    int mark = in.read();
    for (; mark == ALARM; mark = in.read()) {
      alarms = alarms.plus(in.readLong());
    }
    return KeySpace.of(
        revision,
        // The snapshot may name the revision after the newest one, which has the same meaning.
        revision > 1 ? Math.min(compacted, revision) : compacted,
        reader.keys(),
        leases,
        isLong ? history.asLong() : history,
        new KeySpace.Policy(settings, alarms, mark == EXPIRING_COUNTERS));
  }

  /// Reads the rest of an event, and returns its key after the change.
  static KeyValue pair(
      int flags, long revision, Bytes key, @Nullable KeyValue old, DataInputStream in)
      throws IOException {
    if ((flags & DELETION) != 0) {
      return KeyValue.deleted(old == null ? key : old.key(), revision);
    }
    KeyValue read = FieldFormat.withValue(key, in);
    long lease = (flags & LEASED) != 0 ? in.readLong() : 0;
    return KeyValue.put(old, key, Bytes.EMPTY, revision, lease).withValueOf(read);
  }
}
