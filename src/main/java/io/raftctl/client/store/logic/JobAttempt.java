package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests of a worker that holds the lock of a job. Each one that ends the attempt frees that
/// lock, and changes the job only if nobody has put or claimed it meanwhile.
///
/// @param claim the job as its claim has left it
/// @param lease that of the lock
/// @param last the attempt before this one
/// @param notes the keys of the job's notes at the time of the claim
public record JobAttempt(
    JobClaim claim, long lease, String host, AttemptNote last, List<Bytes> notes) {
  private static final Bytes REASONS = Bytes.of("reasons/");

  /// 1 for the first attempt.
  public long number() {
    return last.attempts() + 1;
  }

  /// The note of this attempt.
  public AttemptNote note(@Nullable Long exitCode) {
    return new AttemptNote(number(), exitCode, host);
  }

  /// Counts this attempt once its command has started, in case the worker dies.
  public Request.Txn started(long noteLease) {
    return claim.ifUnchanged(write(note(null), noteLease), List.of());
  }

  public Request.Txn succeeded() {
    return end(claim.deletion());
  }

  /// The job stays locked until `waitLease` ends.
  public Request.Txn failed(int exitCode, long waitLease, long noteLease) {
    List<Request.Operation> operations = write(note((long) exitCode), noteLease);
    operations.add(claim.lock(waitLease, "waiting for a retry"));
    return end(operations);
  }

  /// Moves the job to `deadLetter + JOB`, and its last note to `deadLetter + "reasons/" + JOB`.
  public Request.Txn setAside(Bytes value, AttemptNote reason, Bytes deadLetter) {
    List<Request.Operation> operations = new ArrayList<>(claim.deletion());
    operations.add(Request.Put.of(deadLetter.with(claim.key()), value));
    operations.add(Request.Put.of(reasons(deadLetter).with(claim.key()), reason.value()));
    return end(operations);
  }

  /// The prefix of the notes of the jobs that were set aside.
  public static Bytes reasons(Bytes deadLetter) {
    return deadLetter.with(REASONS);
  }

  private List<Request.Operation> write(AttemptNote note, long noteLease) {
    Bytes key = AttemptNote.key(claim.key(), noteLease);
    List<Request.Operation> operations = new ArrayList<>();
    notes.stream().filter(old -> !old.equals(key)).forEach(old -> operations.add(delete(old)));
    operations.add(new Request.Put(key, note.value(), noteLease, false, false, false));
    return operations;
  }

  private Request.Txn end(List<Request.Operation> changes) {
    Bytes lock = LockClaim.key(claim.key(), lease);
    Request.Operation unlock = delete(lock);
    List<Request.Operation> operations = new ArrayList<>(changes);
    operations.add(unlock);
    return claim.ifUnchanged(operations, List.of(claim.deleteNotesIfHeld(lock), unlock));
  }

  private static Request.Operation delete(Bytes key) {
    return new Request.DeleteRange(KeyRange.key(key), false);
  }
}
