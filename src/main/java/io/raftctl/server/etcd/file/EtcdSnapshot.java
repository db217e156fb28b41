package io.raftctl.server.etcd.file;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.raftctl.proto.etcd.StoredLease;
import io.raftctl.security.Tokens;
import io.raftctl.server.etcd.ShortPair;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.store.keyspace.KeyImport;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.StoreException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// A key space as a snapshot of etcd: a database in [BoltFormat], followed by its SHA-256.
///
/// | bucket | key | value |
/// |---|---|---|
/// | `key` | revision (8) `_` position (8), then `t` if deleted | `mvccpb.KeyValue` |
/// | `lease` | id (8) | [StoredLease] |
/// | `meta` | `finishedCompactRev`, `scheduledCompactRev` | a revision, as in `key` |
///
/// [AuthRecords] has the users. These numbers are big-endian. The members and alarms are not read,
/// and are written empty.
public final class EtcdSnapshot {
  public static final int HASH_BYTES = 32;

  /// The first bytes that show whether a file is a database of etcd.
  public static final int START_BYTES = BoltFormat.PAGE_HEAD + Integer.BYTES;

  private static final int REVISION_BYTES = 17;
  private static final int VALUE_TAG =
      io.raftctl.proto.etcd.KeyValue.VALUE_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final List<String> COMPACTIONS =
      List.of("finishedCompactRev", "scheduledCompactRev");
  private static final List<String> EMPTY =
      List.of("alarm", "cluster", "members", "members_removed");

  private final KeySpace keys;

  /// The history begins at this revision.
  private final long start;

  /// The keys at `start`, in the order of their revisions.
  private final KeyValue[] oldest;

  private final BoltWriter database;

  /// Prepares a snapshot, in a time that grows with the data.
  public EtcdSnapshot(KeySpace keys, UserTable users) throws IOException {
    this.keys = keys;
    this.start = keys.unbrokenSince();
    try {
      this.oldest = keys.at(start, KeyRange.ALL).toArray(KeyValue[]::new);
    } catch (StoreException e) {
      throw new AssertionError("the history has its own start", e);
    }
    Arrays.sort(oldest, Comparator.comparingLong(KeyValue::modRevision));
    SortedMap<String, BoltWriter.Bucket> buckets = new TreeMap<>(AuthRecords.buckets(users));
    EMPTY.forEach(name -> buckets.put(name, _ -> {}));
    buckets.put("key", this::addKeys);
    buckets.put("lease", this::addLeases);
    buckets.put("meta", this::addCompaction);
    this.database = new BoltWriter(buckets);
  }

  /// The size without the hash.
  public long databaseBytes() {
    return database.bytes();
  }

  /// Writes the database.
  ///
  /// @return the hash, which must follow it
  public byte[] writeDatabase(OutputStream target) throws IOException {
    MessageDigest hash = Tokens.sha256();
    database.writeTo(new DigestOutputStream(target, hash));
    return hash.digest();
  }

  private void addKeys(BoltWriter.Tree tree) throws IOException {
    long number = 0;
    for (int at = 0; at < oldest.length; at++) {
      number = at > 0 && oldest[at - 1].modRevision() == oldest[at].modRevision() ? number + 1 : 0;
      add(oldest[at], number, tree);
    }
    for (long revision = start; revision < keys.revision(); ) {
      for (KeyChange event : eventsAfter(revision)) {
        number = event.revision() == revision ? number + 1 : 0;
        revision = event.revision();
        add(event.pair(), number, tree);
      }
    }
  }

  private List<KeyChange> eventsAfter(long revision) {
    try {
      return keys.events(revision + 1);
    } catch (StoreException e) {
      throw new AssertionError("the history has no gap after its start", e);
    }
  }

  private static void add(KeyValue pair, long number, BoltWriter.Tree tree) throws IOException {
    byte[] key = revision(pair.modRevision(), number);
    ShortPair row = new ShortPair(pair.isDeletion() ? KeyValue.deleted(pair.key(), 0) : pair);
    tree.add(
        pair.isDeletion() ? Bytes.wrap(key).with('t').shared() : key,
        row.length(),
        (page, offset) -> row.writeTo(CodedOutputStream.newInstance(page, offset, row.length())));
  }

  private static byte[] revision(long revision, long number) {
    return ByteBuffer.allocate(REVISION_BYTES)
        .putLong(revision)
        .put((byte) '_')
        .putLong(number)
        .array();
  }

  private void addLeases(BoltWriter.Tree tree) throws IOException {
    Comparator<Lease> byBytes = (one, other) -> Long.compareUnsigned(one.id(), other.id());
    for (Lease lease : keys.leases().values().stream().sorted(byBytes).toList()) {
      tree.add(
          ByteBuffer.allocate(Long.BYTES).putLong(lease.id()).array(),
          StoredLease.newBuilder()
              .setID(lease.id())
              .setTTL(lease.ttlSeconds())
              .build()
              .toByteArray());
    }
  }

  private void addCompaction(BoltWriter.Tree tree) throws IOException {
    for (String name : start > 1 ? COMPACTIONS : List.<String>of()) {
      tree.add(name.getBytes(US_ASCII), revision(start, 0));
    }
  }

  /// Whether a file with these first bytes is a database of etcd.
  public static boolean beginsWith(byte[] start) {
    return start.length >= START_BYTES
        && ByteBuffer.wrap(start).order(LITTLE_ENDIAN).getInt(BoltFormat.PAGE_HEAD)
            == BoltFormat.MAGIC;
  }

  /// The content of a database.
  ///
  /// @param values the open database, which has the large values of the keys
  public record Content(KeySpace keys, UserTable users, FileValues values) implements Closeable {
    @Override
    public void close() throws IOException {
      values.close();
    }

    /// The users as a part of the replicated state, after the entry with this index.
    public AccessTable access(long index) {
      return users.isUsed() ? new AccessTable(index, TreePMap.empty(), users) : AccessTable.EMPTY;
    }
  }

  /// Reads the keys of a snapshot. Its large values stay in the file, which may be deleted.
  ///
  /// @param name of the file in messages
  /// @throws SnapshotDamagedException if it is not intact
  public static Content read(Path file, String name) throws IOException {
    long length = Files.size(file) - HASH_BYTES;
    if (length % 512 != 0) {
      throw new SnapshotDamagedException(
          name,
          length + HASH_BYTES,
          "it lacks its checksum: it is cut off, or was not made by 'etcdctl snapshot save'");
    }
    MessageDigest hash = Tokens.sha256();
    try (InputStream input = Files.newInputStream(file)) {
      byte[] piece = new byte[64 << 10];
      for (long left = length; left > 0; left -= piece.length) {
        hash.update(piece, 0, input.readNBytes(piece, 0, (int) Math.min(left, piece.length)));
      }
      if (!Arrays.equals(hash.digest(), input.readNBytes(HASH_BYTES))) {
        throw new SnapshotDamagedException(name, length, "its checksum does not match");
      }
    }
    return readDatabase(file, name);
  }

  /// The same for a database without a hash.
  static Content readDatabase(Path file, String name) throws IOException {
    FileChannel channel = FileChannel.open(file);
    Content content = null;
    try {
      Set<Long> detached = new TreeSet<>();
      while (content == null) {
        List<String> buckets = List.of("key", "lease", "meta", "auth", "authUsers", "authRoles");
        content =
            content(new BoltReader(channel, name, buckets), new FileValues(channel), detached);
      }
      return content;
    } finally {
      if (content == null) {
        channel.close();
      }
    }
  }

  /// Etcd keeps a key whose lease is gone. Such keys are read a second time, without the lease.
  ///
  /// @return null if leases were added to `detached`
  private static @Nullable Content content(
      BoltReader database, FileValues values, Set<Long> detached) throws IOException {
    database.require(database.has("key"), "it is not a database of etcd");
    try {
      KeyImport keys = keys(database, values, detached);
      return detached.addAll(keys.missingLeases())
          ? null
          : new Content(keys.finish(), AuthRecords.read(database), values);
    } catch (InvalidProtocolBufferException e) {
      throw database.damaged("a key, a lease or a user cannot be read");
    } catch (KeyImport.ContradictionException | IllegalArgumentException e) {
      throw database.damaged(String.valueOf(e.getMessage()));
    }
  }

  /// @param detached the leases from which keys are detached
  private static KeyImport keys(BoltReader database, FileValues values, Set<Long> detached)
      throws IOException {
    long[] compacted = {0};
    database.read(
        "meta",
        (key, value) -> {
          if (COMPACTIONS.contains(US_ASCII.decode(key).toString())) {
            database.require(value.limit() == REVISION_BYTES, "its compacted revision is wrong");
            compacted[0] = Math.max(compacted[0], value.getLong(0));
          }
        });
    KeyImport keys = new KeyImport(compacted[0]);
    database.read(
        "lease",
        (_, value) -> {
          StoredLease lease = StoredLease.parseFrom(value);
          keys.addLease(lease.getID(), lease.getTTL());
        });
    database.read("key", (key, value) -> addRow(key, value, keys, detached, database, values));
    return keys;
  }

  private static void addRow(
      ByteBuffer key,
      ByteBuffer value,
      KeyImport keys,
      Set<Long> detached,
      BoltReader database,
      FileValues values)
      throws IOException {
    boolean isDeletion = key.limit() == REVISION_BYTES + 1;
    database.require(isDeletion || key.limit() == REVISION_BYTES, "a revision is wrong");
    long revision = key.getLong(0);
    if (!value.hasRemaining()) { // `etcdutl snapshot restore --bump-revision` writes such a row.
      keys.skipTo(revision);
      return;
    }
    HeapRoom.require(value.remaining());
    var row = io.raftctl.proto.etcd.KeyValue.parseFrom(value);
    database.require(
        isDeletion || (row.getModRevision() == revision && row.getVersion() > 0),
        "a key is stored under another revision than its own");
    Bytes name = Bytes.wrap(row.getKey().toByteArray());
    if (isDeletion) {
      keys.add(KeyValue.deleted(name, revision));
      return;
    }
    long lease = detached.contains(row.getLease()) ? 0 : row.getLease();
    Bytes content = Bytes.wrap(row.getValue().toByteArray());
    KeyValue pair =
        KeyValue.of(name, content, row.getCreateRevision(), revision, row.getVersion(), lease);
    long position = database.positionOf(value);
    boolean staysInFile = position >= 0 && FileValues.isLarge(content.length());
    keys.add(
        staysInFile
            ? pair.withValue(values.at(position + offsetOfValue(value), content.length()))
            : pair);
  }

  /// The position of the value within a row. If the field occurs twice, the last one counts.
  private static int offsetOfValue(ByteBuffer row) throws IOException {
    CodedInputStream fields = CodedInputStream.newInstance(row);
    int offset = 0;
    for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
      if (tag == VALUE_TAG) {
        int length = fields.readRawVarint32();
        offset = fields.getTotalBytesRead();
        fields.skipRawBytes(length);
      } else {
        fields.skipField(tag);
      }
    }
    return offset;
  }
}
