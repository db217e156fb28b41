package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The token of a user, for a command of any length. Any thread may call.
public final class UserLogin {
  /// A node that has not seen a token refuses it after five minutes, by default.
  private static final Duration RENEWAL = Duration.ofMinutes(1);

  /// The time limit of a login at one node. It includes the wait for a new leader.
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Endpoints cluster;
  private final String user;
  private final Supplier<String> password;
  private @Nullable String acceptedPassword;
  private @Nullable String token;
  private Deadline renewal = Deadline.after(RENEWAL);

  /// Logs in.
  ///
  /// @param cluster without a token, because a login must not ask for one itself
  /// @param password is asked for each login
  /// @throws ClusterException if the password is wrong, or no node answers in time
  public UserLogin(Endpoints cluster, String user, Supplier<String> password, Duration timeout) {
    this.cluster = cluster;
    this.user = user;
    this.password = password;
    Deadline deadline = Deadline.after(timeout);
    ClusterException failure = logIn(deadline);
    while (failure != null) {
      boolean isTemporary = failure.is(ErrorCode.UNAVAILABLE);
      if (!isTemporary || !ClusterClient.pause(PAUSE) || deadline.isOver()) {
        throw isTemporary ? new ClusterException(cluster.helped(failure.problem())) : failure;
      }
      failure = logIn(deadline);
    }
  }

  /// Null while Auth is off. If a renewal fails, the old token stays.
  public synchronized @Nullable String token() {
    if (renewal.isOver()) {
      var _ = renew();
    }
    return token;
  }

  /// Logs in again, and tells whether that has worked.
  public synchronized boolean renew() {
    return logIn(Deadline.after(ATTEMPT_MAX)) == null;
  }

  /// Asks one node after the other.
  ///
  /// @return the last failure, or null
  private @Nullable ClusterException logIn(Deadline deadline) {
    ClusterException failure = null;
    for (Address node : cluster.all()) {
      try {
        token = ask(cluster.node(node, deadline.atMost(ATTEMPT_MAX)));
        renewal = Deadline.after(RENEWAL);
        return null;
      } catch (ClusterException e) {
        failure = e;
        if (!e.is(ErrorCode.UNAVAILABLE) || deadline.isOver()) {
          break;
        }
      }
    }
    renewal = Deadline.after(ATTEMPT_MAX);
    return failure;
  }

  /// An operator changes the file of a password first, and the cluster knows only the old password
  /// until the next step.
  private @Nullable String ask(NodeClient node) {
    String newest = password.get();
    try {
      String found = ask(node, newest);
      acceptedPassword = newest;
      return found;
    } catch (ClusterException e) {
      String old = acceptedPassword;
      if (!e.is(ErrorCode.DENIED) || old == null || old.equals(newest)) {
        throw e;
      }
      return ask(node, old);
    }
  }

  private @Nullable String ask(NodeClient node, String secret) {
    JsonObject request = new JsonObject(Map.of("name", user, "password", secret));
    try {
      return node.read("/v3/auth/authenticate", request, json -> json.getString("token"));
    } catch (ClusterException e) {
      if (e.problem().etcdError() == EtcdError.AUTH_OFF) {
        return null;
      }
      throw e;
    }
  }
}
