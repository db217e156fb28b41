package io.raftctl.client.store.logic;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.List;

/// A worker's attempt to take a job that it has read. At most one claim of a job succeeds, and none
/// deletes a later job of the same name.
public record JobClaim(KeyValue job) {
  public Request.Txn request() {
    KeyRange key = KeyRange.key(job.key());
    var isUnchanged =
        new Request.Compare(
            key,
            Request.Target.MOD_REVISION,
            Request.Relation.EQUAL,
            job.modRevision(),
            Bytes.EMPTY);
    return new Request.Txn(
        List.of(isUnchanged), List.of(new Request.DeleteRange(key, false)), List.of());
  }
}
