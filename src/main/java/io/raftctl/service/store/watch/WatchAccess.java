package io.raftctl.service.store.watch;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.service.Caller;
import io.raftctl.service.PermissionCheck;
import io.raftctl.service.Permissions;
import io.raftctl.service.RequestException;
import io.raftctl.store.request.KeyRange;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which watches the client of one stream may have. One thread at a time uses it.
///
/// As in etcd, a watch needs a valid login only when it is created. Unlike in etcd, it ends when
/// its user may no longer read its keys. The methods throw a [RequestException] if the whole stream
/// has to end, as after the revocation of an access token, or if Auth is enabled and the client has
/// no login.
final class WatchAccess {

  private final Caller caller;

  /// Permissions that allow all watches; null if those have to be compared again.
  private @Nullable Permissions sufficient;

  WatchAccess(Caller caller) {
    this.caller = caller;
  }

  /// The permissions for a new watch.
  ///
  /// @throws RequestException with an [EtcdError] if only this watch is refused
  Permissions admit(KeyRange keys) {
    Permissions now = caller.permissionCheck().permissions(PermissionCheck.Use.NEW);
    if (!now.readable().covers(keys)) {
      throw new RequestException(EtcdError.PERMISSION_DENIED);
    }
    return now;
  }

  void created(Permissions admitted) {
    if (!admitted.equals(sufficient)) {
      sufficient = null;
    }
  }

  /// Those of the watches whose keys the client may no longer read.
  List<KeyWatch> revoked(Collection<KeyWatch> watches) {
    if (watches.isEmpty()) {
      return List.of();
    }
    Permissions now = current();
    if (now.equals(sufficient)) {
      return List.of();
    }
    sufficient = now;
    return watches.stream().filter(watch -> !now.readable().covers(watch.keys())).toList();
  }

  private Permissions current() {
    try {
      return caller.permissionCheck().permissions(PermissionCheck.Use.RUNNING);
    } catch (RequestException problem) {
      if (problem.refusal() == null) {
        throw problem;
      }
      if (problem.refusal() == EtcdError.USER_EMPTY
          || problem.refusal() == EtcdError.INVALID_LOGIN) {
        // After this code, etcd clients log in, and resume their watches on a new stream.
        throw new RequestException(
            ErrorCode.UNAVAILABLE,
            "Auth was enabled, and this watch has no login",
            "log in, and watch again");
      }
      return Permissions.NONE;
    }
  }
}
