package io.raftctl.storage.offline;

import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.OmittedConfiguration;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.storage.CommitFile;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.DataDirectory.Identity;
import io.raftctl.storage.Disk;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.log.SegmentedLog;
import io.raftctl.storage.snapshot.Restore;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.storage.values.CorruptValueException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The data of one node of a cluster that has lost its quorum. A new cluster can be created from
/// it.
///
/// All entries are kept, even if it is unknown whether they are committed: a node learns of a
/// commit later than the leader, so any of them may have been acknowledged. Entries that this node
/// never received are lost.
/// - The new cluster has **another name**, so that it refuses nodes of the old one, which may have
///   other entries at the same indexes.
/// - The **term** is one higher than the latest that the node is known to have seen, so that the
///   entries that the new cluster adds have later terms than the copied ones.
/// - The **members** are not kept. An [OmittedConfiguration] with the same index and term stands
///   for each configuration entry, so that later entries have the same effect as before.
public final class Survivor implements Closeable {
  private static final int BATCH_BYTES = 1 << 20;
  private static final String ADVICE = "recover from another node's directory or a backup";

  private final Disk disk;
  private final Identity identity;
  private final HardState hardState;
  private final Inspection log;
  private @Nullable String snapshot;
  private EntryId base = EntryId.NONE;
  private boolean hasCorruptValues;

  /// The last entry of the new cluster that the node knew to be committed.
  public long committedIndex() {
    long saved = new CommitFile(disk).indexIn(log.terms());
    return Math.max(base.index(), Math.min(saved, last().index()));
  }

  /// The first entry that is omitted, or 0.
  private final long givenUp;

  private Survivor(Disk disk, long givenUp) throws IOException {
    this.disk = disk;
    this.givenUp = givenUp;
    this.identity = DataDirectory.identity(disk);
    this.hardState = Inspection.hardStateOrLost(disk, identity);
    this.log = Inspection.open(disk, identity);
    try {
      requireReachable();
      findSnapshot();
      requireWhole();
      if (givenUp > log.terms().lastIndex() || (givenUp != 0 && !keepsLog())) {
        throw new StorageException(
            "the log of %s has no entry %d".formatted(disk, givenUp),
            "'raftctl log dump' shows its entries");
      }
    } catch (IOException | StorageException e) {
      log.close();
      throw e;
    }
  }

  /// Reads a whole directory that no node uses.
  ///
  /// @param givenUp the first entry to omit, with all later ones; 0 for none
  /// @throws StorageException if the first damaged command is another one, or the directory no
  ///   longer has the state before that entry. The new cluster must not silently lack entries that
  ///   may have been acknowledged
  public static Survivor open(Disk disk, long givenUp) throws IOException {
    try {
      return new Survivor(disk, givenUp);
    } catch (StorageException e) {
      // The usual advice needs a cluster that still has a majority.
      throw e.isDamage() ? new StorageException(e.finding(), ADVICE, e) : e;
    }
  }

  /// The state before an entry needs the log from its beginning, or from an earlier snapshot on.
  private void requireReachable() throws IOException {
    long start = log.terms().base().index();
    long oldest =
        start == 0
            ? 0
            : SnapshotNames.names(disk).stream()
                .mapToLong(SnapshotNames::index)
                .filter(index -> index >= start)
                .min()
                .orElse(start);

    if (givenUp != 0 && givenUp <= oldest) {
      throw new StorageException(
          "the oldest state of %s is that after entry %d".formatted(disk, oldest), ADVICE);
    }
  }

  /// Checks that `givenUp` is the first entry with a damaged command, if there is one. Damage that
  /// the snapshot covers is ignored. So are damaged members, which the new cluster does not have.
  private void requireWhole() {
    List<EntryId> lost =
        log.damaged().stream()
            .filter(entry -> changesState(entry.kind(), entry.length()))
            .map(DamagedEntry::id)
            .filter(id -> keepsLog() && id.index() > base.index())
            .toList();
    long first = lost.isEmpty() ? 0 : lost.getFirst().index();
    if (first == 0 || givenUp == first) {
      return;
    }
    String count = lost.size() == 1 ? "" : " (%d entries are corrupt)".formatted(lost.size());
    throw new StorageException(
        "%s: the checksum of entry %d of term %d does not match%s"
            .formatted(disk, first, lost.getFirst().term(), count),
        ADVICE + "; if none has it, --give-up " + first + " drops it and all later entries");
  }

  /// Whether an entry is a command, or the [RestoreEntry] of an earlier restore.
  private static boolean changesState(Entry.Kind kind, int length) {
    return kind == Entry.Kind.COMMAND || (kind == Entry.Kind.NO_OP && length == RestoreEntry.BYTES);
  }

  public Identity identity() {
    return identity;
  }

  /// The last entry in the snapshot with which the new cluster begins, or [EntryId#NONE]. All
  /// entries up to it are committed.
  public EntryId base() {
    return base;
  }

  /// The last entry of the new cluster.
  public EntryId last() {
    TermRuns terms = log.terms();
    if (!keepsLog()) {
      return base;
    }
    return givenUp == 0 ? terms.last() : new EntryId(terms.termAt(givenUp - 1), givenUp - 1);
  }

  /// The first entry that is omitted, or 0.
  public long givenUp() {
    return givenUp;
  }

  public boolean isGivenUpEntryDamaged() {
    return log.damaged().stream().anyMatch(entry -> entry.id().index() == givenUp);
  }

  /// Whether the node's term and vote are lost. The new cluster needs neither: all its nodes start
  /// from this data, and the entries that it adds have later terms than all existing ones.
  public boolean lostHardState() {
    return hardState.lost();
  }

  /// The latest term that the node is known to have seen.
  public long term() {
    return Math.max(hardState.term(), Math.max(log.terms().last().term(), base.term()));
  }

  /// The term with which the new cluster begins.
  public long newTerm() {
    return term() + 1;
  }

  /// Whether the snapshot is a checkpoint that refers to corrupt values, and no other one can
  /// replace it.
  public boolean hasCorruptValues() {
    return hasCorruptValues;
  }

  public Disk disk() {
    return disk;
  }

  /// Passes on the sections of the snapshot up to [#base()], if there is one. It may be a
  /// checkpoint.
  public void sections(SnapshotReader.Sections taker) throws IOException {
    if (snapshot != null) {
      var _ = load(reader -> reader.sections(taker));
    }
  }

  /// Reads that snapshot, which must exist.
  public <T> T load(SnapshotStore.Loader<T> loader) throws IOException {
    return SnapshotStore.inspectWithoutValues(
            disk, identity.cluster(), Objects.requireNonNull(snapshot), loader)
        .value();
  }

  /// Passes on all intact entries on the disk, also those that the snapshot contains.
  public void allEntries(Consumer<Entry> taker) throws IOException {
    Inspection.Walk walk = log.walk(log.terms().firstIndex());
    for (Inspection.Found found = walk.next(); found != null; found = walk.next()) {
      byte[] data = found.data();
      if (data != null) {
        taker.accept(new Entry(found.id(), found.kind(), data));
      }
    }
  }

  /// Passes on the entries after [#base()] as the new cluster has them, in order.
  public void entries(Consumer<Entry> taker) throws IOException {
    if (!keepsLog()) {
      return;
    }
    long last = last().index();
    Inspection.Walk walk = log.walk(base.index() + 1);
    for (Inspection.Found found = walk.next(); found != null; found = walk.next()) {
      if (!found.replaced() && found.id().index() <= last) {
        taker.accept(kept(found));
      }
    }
  }

  private Entry kept(Inspection.Found found) {
    byte[] data = found.data();
    if (!changesState(found.kind(), data == null ? 0 : data.length)) {
      byte[] formats = OmittedConfiguration.encode(formats(found, data));
      return new Entry(found.id(), Entry.Kind.NO_OP, formats);
    }
    if (data == null) {
      throw new StorageException(
          disk + "/" + found.where() + ": the entry has changed meanwhile", ADVICE);
    }
    return new Entry(found.id(), found.kind(), data);
  }

  /// The version of the formats that an entry without a command allowed.
  ///
  /// @param data null if they are damaged
  private int formats(Inspection.Found found, byte @Nullable [] data) {
    if (data == null) {
      return ConfigurationFormat.formatsOfDamaged(firstByte(found));
    }
    try {
      return found.kind() == Entry.Kind.NO_OP
          ? OmittedConfiguration.formats(data)
          : ConfigurationFormat.decode(data).formats();
    } catch (IllegalArgumentException e) {
      throw new StorageException(
          "%s/%s: the members have an unknown format".formatted(disk, found.where()),
          "use the version of raftctl that wrote them",
          e);
    }
  }

  /// The first byte of damaged data; 0 if the disk cannot read it.
  private byte firstByte(Inspection.Found found) {
    ByteBuffer first = ByteBuffer.allocate(1);
    try (Disk.File file = disk.open(found.file())) {
      file.read(first, found.dataAt());
    } catch (IOException e) {
      first.put(0, (byte) 0);
    }
    return first.get(0);
  }

  /// Checks that the new cluster has another name.
  ///
  /// @param cluster the new name; null if it is derived from the old one
  /// @throws StorageException if it is the old name
  public void requireOther(@Nullable String cluster) {
    if (identity.cluster().equals(cluster)) {
      throw new StorageException(
          "%s belongs to cluster '%s'".formatted(disk, cluster),
          "give the new cluster another name, so that no node of the old one can join it");
    }
  }

  /// Fills an empty directory for a node of the new cluster. After a failure or a crash the call
  /// can be repeated, and no node starts with the directory until then.
  ///
  /// @param options the options of its log
  /// @throws StorageException if the directory is in use, or the cluster's name is the old one
  public void recoverInto(Restore target, LogOptions options) throws IOException {
    requireOther(target.cluster());
    if (hasCorruptValues) {
      throw new StorageException(disk + " has corrupt values", "use 'raftctl recover'");
    }
    target.create(
        last(),
        identity.cluster(),
        options,
        owner -> {
          if (snapshot != null) {
            SnapshotStore.inspect(disk, identity.cluster(), snapshot, target::copySnapshot);
          }
          try (SegmentedLog copy = SegmentedLog.open(target.disk(), owner, options)) {
            copyLog(copy);
          }
        });
  }

  /// The same with one snapshot in place of all data.
  ///
  /// @param state writes the state after [#last()]
  public void recoverInto(Restore target, LogOptions options, SnapshotStore.Body state)
      throws IOException {
    requireOther(target.cluster());
    target.create(
        last(),
        identity.cluster(),
        options,
        owner -> {
          var _ = target.save(last(), state);
          try (SegmentedLog empty = SegmentedLog.open(target.disk(), owner, options)) {
            beginLog(empty, last());
            empty.sync();
          }
        });
  }

  @Override
  public void close() throws IOException {
    log.close();
  }

  /// Finds the newest intact snapshot that reaches the log, and has no omitted entry.
  private void findSnapshot() throws IOException {
    String why = "it is missing";
    List<String> withCorruptValues = new ArrayList<>();
    for (String name : SnapshotNames.names(disk).reversed()) {
      if (givenUp != 0 && SnapshotNames.index(name) >= givenUp) {
        continue;
      }
      try {
        EntryId last =
            SnapshotStore.inspect(disk, identity.cluster(), name, SnapshotReader::verify)
                .value()
                .last();
        if (last.index() >= log.terms().base().index()) {
          snapshot = name;
          base = last;
          return;
        }
      } catch (SnapshotDamagedException e) {
        why = String.valueOf(e.getMessage());
        if (e.getCause() instanceof CorruptValueException
            && SnapshotNames.index(name) >= log.terms().base().index()) {
          withCorruptValues.add(name);
        }
      }
    }
    // A whole log replaces the snapshots, unless a crash has left it behind them.
    if (!withCorruptValues.isEmpty()
        && (log.terms().base().index() > 0
            || log.terms().lastIndex() < SnapshotNames.index(withCorruptValues.getFirst()))) {
      snapshot = withCorruptValues.getFirst();
      base = load(SnapshotReader::verify).last();
      hasCorruptValues = true;
      return;
    }
    if (log.terms().base().index() > 0) {
      throw StorageException.damaged(
          disk,
          "log-start",
          "the log begins after entry %d, and no intact snapshot has the earlier entries (%s)"
              .formatted(log.terms().base().index(), why));
    }
  }

  /// Whether the entries of the log are used. A snapshot that contradicts the log or is ahead of it
  /// replaces the log, because it holds only committed entries.
  private boolean keepsLog() {
    return log.terms().contains(base);
  }

  private void beginLog(SegmentedLog empty, EntryId before) {
    empty.write(new HardState(newTerm(), null), List.of());
    if (before.index() > 0) {
      empty.startAfter(before);
    }
  }

  private void copyLog(SegmentedLog copy) throws IOException {
    beginLog(copy, base);
    Batch batch = new Batch(copy);
    entries(batch::take);
    batch.write();
    copy.sync();
  }

  /// Entries that are written together.
  private static final class Batch {
    private final SegmentedLog target;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;

    Batch(SegmentedLog target) {
      this.target = target;
    }

    void take(Entry entry) {
      entries.add(entry);
      bytes += entry.size();
      if (bytes >= BATCH_BYTES) {
        write();
      }
    }

    void write() {
      target.write(null, List.copyOf(entries));
      entries.clear();
      bytes = 0;
    }
  }
}
