package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A worker's claim to one revision of a job. Each request changes the job, and only if it still
/// has that revision. So at most one claim succeeds, and none affects a later job of the same name.
///
/// @param note the key of the job's [AttemptNote], if a search has seen one
public record JobClaim(Bytes key, long revision, @Nullable Bytes note) {
  public static JobClaim of(KeyValue job) {
    return new JobClaim(job.key(), job.modRevision(), null);
  }

  /// Whether a read has found the job at this revision.
  public boolean matches(List<KeyValue> found) {
    return !found.isEmpty() && found.getFirst().modRevision() == revision;
  }

  public Request.Txn delete() {
    // A user who takes a single key may have the permission for no other one.
    return ifUnchanged(note == null ? deletion().subList(0, 1) : deletion(), List.of());
  }

  /// The deletions of the job and of its notes.
  List<Request.Operation> deletion() {
    return List.of(
        new Request.DeleteRange(KeyRange.key(key), false),
        new Request.DeleteRange(AttemptNote.keys(key), false));
  }

  /// For a job that was put again or deleted during this claim. Once the lock is lost, the notes
  /// may be those of another worker.
  Request.Txn deleteNotesIfHeld(Bytes lock) {
    return new Request.Txn(
        List.of(compare(lock, Request.Relation.EQUAL, revision)),
        List.of(new Request.DeleteRange(AttemptNote.keys(key), false)),
        List.of());
  }

  /// Takes the lock that has the job's name, which a [JobSearch] must have found free. It also puts
  /// the job again, so the job's revision is the lock's fence. A note that counts is put again too.
  Request.Txn hold(long lease, String host, List<Request.Operation> otherwise) {
    List<Request.Operation> operations = new ArrayList<>();
    operations.add(Request.Range.of(AttemptNote.keys(key)));
    operations.add(putAgain(key));
    operations.add(lock(lease, "running on " + host));
    if (note != null) {
      Request.Compare counts = compare(note, Request.Relation.GREATER, revision - 1);
      operations.add(new Request.Txn(List.of(counts), List.of(putAgain(note)), List.of()));
    }
    return ifUnchanged(operations, otherwise);
  }

  /// The attempt that begins with the results of a successful [#hold].
  JobAttempt attempt(List<Result> results, long heldRevision, long lease, String host) {
    List<KeyValue> notes = ((Result.Range) results.getFirst()).pairs();
    AttemptNote last =
        notes.stream()
            .filter(it -> it.modRevision() >= revision)
            .findFirst()
            .map(AttemptNote::of)
            .orElse(AttemptNote.NONE);
    return new JobAttempt(
        new JobClaim(key, heldRevision, null),
        lease,
        host,
        last,
        notes.stream().map(KeyValue::key).toList());
  }

  Request.Put lock(long lease, String state) {
    return new Request.Put(LockClaim.key(key, lease), Bytes.of(state), lease, false, false, false);
  }

  private static Request.Put putAgain(Bytes existing) {
    return new Request.Put(existing, Bytes.EMPTY, 0, false, true, true);
  }

  /// Undoes the deletion of a job, unless a newer one has its name.
  public static Request.Txn putBack(KeyValue job) {
    var put = new Request.Put(job.key(), job.value(), job.lease(), false, false, false);
    return new JobClaim(job.key(), 0, null).ifUnchanged(List.of(put), List.of());
  }

  Request.Txn ifUnchanged(List<Request.Operation> then, List<Request.Operation> otherwise) {
    return new Request.Txn(
        List.of(compare(key, Request.Relation.EQUAL, revision)), then, otherwise);
  }

  private static Request.Compare compare(Bytes key, Request.Relation relation, long revision) {
    return new Request.Compare(
        KeyRange.key(key), Request.Target.MOD_REVISION, relation, revision, Bytes.EMPTY);
  }
}
