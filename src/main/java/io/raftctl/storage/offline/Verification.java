package io.raftctl.storage.offline;

import io.raftctl.raft.Snapshot;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.DataDirectory.Identity;
import io.raftctl.storage.Disk;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.log.Inspection;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.storage.values.CorruptValueException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks every byte that a node would read from a data directory, and reports all damage.
public final class Verification {
  private static final int ATTEMPTS_MAX = 5;

  private final Disk disk;
  private final boolean inUse;
  private final List<String> findings = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private @Nullable Identity identity;
  private @Nullable TermRuns terms;
  private long snapshotIndex;

  private Verification(Disk disk, boolean inUse) {
    this.disk = disk;
    this.inUse = inUse;
  }

  /// The result of a check.
  ///
  /// @param identity null if it is not intact; then the log cannot be checked either
  /// @param terms the entries; null if the log cannot be read to its end
  /// @param snapshotIndex the last entry in the newest intact snapshot, or 0
  /// @param findings the damage and its position, one line each
  /// @param notes other information for the operator, one line each
  public record Result(
      @Nullable Identity identity,
      @Nullable TermRuns terms,
      long snapshotIndex,
      List<String> findings,
      List<String> notes) {
    public boolean intact() {
      return findings.isEmpty();
    }

    /// The same result without the findings that a write in progress has caused.
    private Result with(List<String> lasting) {
      List<String> all = new ArrayList<>(notes);
      if (terms == null && lasting.isEmpty()) {
        all.add("the node changed the log during each check, so it was not read to its end");
      }
      return new Result(identity, terms, snapshotIndex, lasting, all);
    }
  }

  /// Verifies a directory.
  ///
  /// @param inUse whether a node is writing to it. Unfinished writes look like damage for a moment,
  ///   so the check is then repeated until it finds the same damage twice in a row, or none. It
  ///   reports no other damage, and ends after five checks
  public static Result of(Disk disk, boolean inUse) throws IOException {
    List<String> before = List.of();
    for (int attempt = 1; ; attempt++) {
      boolean isLast = !inUse || attempt == ATTEMPTS_MAX;
      try {
        Result result = new Verification(disk, inUse).once();
        if (result.intact() || !inUse) {
          return result;
        }
        List<String> again = result.findings.stream().filter(before::contains).toList();
        if (!again.isEmpty() || isLast) {
          return result.with(again);
        }
        before = result.findings;
      } catch (IOException e) {
        if (isLast) {
          throw e;
        }
        // The node has renamed or removed a file after it was listed.
      }
    }
  }

  private Result once() throws IOException {
    run();
    return new Result(identity, terms, snapshotIndex, findings, notes);
  }

  private void run() throws IOException {
    if (!disk.list().contains(DataDirectory.IDENTITY)) {
      identity = DataDirectory.identity(disk); // Throws: this is no data directory.
      return;
    }
    guarded(() -> identity = DataDirectory.identity(disk));
    Identity owner = identity;
    if (owner == null) {
      notes.add(
          "the log, the term and vote, and the snapshots cannot be checked without the identity");
      return;
    }
    guarded(() -> findings.addAll(Inspection.hardStateRot(disk, owner)));
    guarded(() -> checkLog(owner));
    checkSnapshots(owner);
  }

  private void checkLog(Identity owner) throws IOException {
    try (Inspection log = Inspection.open(disk, owner, inUse)) {
      findings.addAll(log.rot());
      terms = log.terms();
      String torn = log.tornAt();
      if (torn != null) {
        notes.add(
            "%s/%s: the last write is incomplete and was never synced; the next start removes it"
                .formatted(disk, torn));
      }
    }
  }

  private void checkSnapshots(Identity owner) throws IOException {
    for (String name : SnapshotNames.names(disk)) {
      guarded(() -> checkSnapshot(owner, name));
    }
    for (String name : disk.list()) {
      if (name.startsWith("snapshot-") && name.endsWith(".damaged")) {
        notes.add("%s/%s: a node has marked this snapshot as corrupt".formatted(disk, name));
      }
    }
    TermRuns held = terms;
    if (held != null && held.base().index() > snapshotIndex) {
      findings.add(
          "%s: the log begins after entry %d, and no intact snapshot has the earlier entries"
              .formatted(disk, held.base().index()));
    }
  }

  /// Skips a snapshot that is gone: a running node removes old ones, and the check of a large one
  /// takes long enough for that.
  private void checkSnapshot(Identity owner, String name) throws IOException {
    try {
      Snapshot found =
          SnapshotStore.inspect(disk, owner.cluster(), name, SnapshotReader::verify).value();
      snapshotIndex = Math.max(snapshotIndex, found.last().index());
    } catch (IOException e) {
      if (e.getCause() instanceof CorruptValueException) {
        // A node starts from this snapshot, and repairs the value.
        snapshotIndex = Math.max(snapshotIndex, SnapshotNames.index(name));
      }
      if (disk.list().contains(name)) {
        throw e;
      }
    }
  }

  /// One of the checks.
  @FunctionalInterface
  private interface Check {
    void run() throws IOException;
  }

  private void guarded(Check check) throws IOException {
    try {
      check.run();
    } catch (StorageException e) {
      findings.add(e.isDamage() ? e.finding() : String.valueOf(e.getMessage()));
    } catch (SnapshotDamagedException e) {
      findings.add(String.valueOf(e.getMessage()));
    }
  }
}
