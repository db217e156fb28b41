package io.raftctl.client.store.logic;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The last attempt at a job, which is the value of the key `JOB/.attempts/LEASE`.
///
/// That key has the form of a lock, so no worker takes it for a job. It counts only if it is at
/// least as new as its job: a put makes a new job. The notes of one queue and day share a lease,
/// which removes those whose jobs were deleted.
///
/// @param attempts the number of the attempt
/// @param exitCode null while the command runs, or if its worker has died
public record AttemptNote(long attempts, @Nullable Long exitCode, String host) {
  public static final AttemptNote NONE = new AttemptNote(0, null, "");

  private static final Bytes SUFFIX = Bytes.of("/.attempts");
  private static final Duration TTL = Duration.ofDays(30);

  /// The lease for the notes that the workers of a queue write on one day. It may exist already.
  ///
  /// @param day counted from 1970
  public static Request.LeaseGrant lease(KeyRange queue, long day) {
    long hash = Integer.toUnsignedLong(Arrays.hashCode(queue.start().shared()));
    return new Request.LeaseGrant(1L << 62 | hash << 20 | day, TTL.toSeconds());
  }

  static Bytes key(Bytes job, long lease) {
    return LockClaim.key(job.with(SUFFIX), lease);
  }

  static KeyRange keys(Bytes job) {
    return LockClaim.all(job.with(SUFFIX));
  }

  /// The job of a note whose key looks like a lock of this name; null for a real lock.
  static @Nullable Bytes jobOf(Bytes lockName) {
    Bytes job = lockName.start(Math.max(0, lockName.length() - SUFFIX.length()));
    return job.with(SUFFIX).equals(lockName) ? job : null;
  }

  static AttemptNote of(KeyValue pair) {
    JsonObject json = Json.object(pair.value().shared());
    return json == null
        ? NONE
        : new AttemptNote(
            json.getLong("attempts"), Json.number(json, "exitCode"), json.getString("host", ""));
  }

  Bytes value() {
    return Bytes.of(
        JsonWriter.string(
            JsonData.of("attempts", attempts).and("exitCode", exitCode).and("host", host)));
  }
}
