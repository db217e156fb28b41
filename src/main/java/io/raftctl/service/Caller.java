package io.raftctl.service;

import io.raftctl.api.RequestId;
import io.raftctl.service.budget.RequestMemory;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of a request, with the choices that every entrance lets it make.
///
/// @param permissions the permissions at the arrival of the request
/// @param check throws a [RequestException] if the client has other ones now
/// @param denials logs a denial that does not end the call with its own code
/// @param writeId the id that the client has given to its write, or null. Writes with the same id
///   are applied once, and get the same reply
/// @param memory the part of the node's budget that the request may use
public record Caller(
    Entrance entrance,
    Permissions permissions,
    Runnable check,
    Consumer<RequestException> denials,
    @Nullable RequestId writeId,
    Duration timeout,
    RequestMemory memory) {
  /// The node itself.
  public static final Caller NODE = new Caller(Entrance.HTTP, Permissions.NODE, () -> {});

  public Caller(Entrance entrance, Permissions permissions, Runnable check) {
    this(entrance, permissions, check, _ -> {}, null, entrance.timeout(), RequestMemory.UNLIMITED);
  }

  public Caller withDenials(Consumer<RequestException> log) {
    return new Caller(entrance, permissions, check, log, writeId, timeout, memory);
  }

  public Caller withMemory(RequestMemory limited) {
    return new Caller(entrance, permissions, check, denials, writeId, timeout, limited);
  }

  /// Long requests call this while they run, because a token may be revoked meanwhile.
  ///
  /// @throws RequestException if the client may no longer send the request
  public void checkAgain() {
    check.run();
  }

  public Caller withWriteId(@Nullable RequestId id) {
    return new Caller(entrance, permissions, check, denials, id, timeout, memory);
  }

  public Caller withTimeout(Duration limit) {
    return new Caller(entrance, permissions, check, denials, writeId, limit, memory);
  }

  /// This caller as a node that passes on the request of another client.
  ///
  /// @param prefix the prefix of that client's keys. A caller with limited keys keeps its own
  public Caller passingOn(String prefix) {
    Permissions limited = permissions.hasAllKeys() ? permissions.within(prefix) : permissions;
    return new Caller(Entrance.PASSED_ON, limited, check, denials, writeId, timeout, memory);
  }
}
