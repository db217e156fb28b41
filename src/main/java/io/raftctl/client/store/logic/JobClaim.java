package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.List;

/// A worker's claim to one revision of a job. Each request changes the job, and only if it still
/// has that revision. So at most one claim succeeds, and none affects a later job of the same name.
public record JobClaim(Bytes key, long revision) {
  public static JobClaim of(KeyValue job) {
    return new JobClaim(job.key(), job.modRevision());
  }

  public Request.Txn delete() {
    return ifUnchanged(List.of(new Request.DeleteRange(KeyRange.key(key), false)));
  }

  /// Takes the lock that has the job's name, which a [JobSearch] must have found free. It also puts
  /// the job again, so the job's version counts the attempts, and its revision is the lock's fence.
  public Request.Txn hold(long lease) {
    return ifUnchanged(
        List.of(
            new Request.Put(key, Bytes.EMPTY, 0, false, true, true),
            new Request.Put(LockClaim.key(key, lease), Bytes.EMPTY, lease, false, false, false)));
  }

  /// Undoes the deletion of a job, unless a newer one has its name.
  public static Request.Txn putBack(KeyValue job) {
    var put = new Request.Put(job.key(), job.value(), job.lease(), false, false, false);
    return new JobClaim(job.key(), 0).ifUnchanged(List.of(put));
  }

  private Request.Txn ifUnchanged(List<Request.Operation> operations) {
    var isUnchanged =
        new Request.Compare(
            KeyRange.key(key),
            Request.Target.MOD_REVISION,
            Request.Relation.EQUAL,
            revision,
            Bytes.EMPTY);
    return new Request.Txn(List.of(isUnchanged), operations, List.of());
  }
}
