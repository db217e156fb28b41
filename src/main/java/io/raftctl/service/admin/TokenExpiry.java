package io.raftctl.service.admin;

import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.CommandService;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Removes a token once it has been expired for an hour. Until then its client learns the reason.
///
/// The hour is counted on the monotonic clock, so a wall clock that jumps ahead and is set right
/// again removes nothing. Followers count too, because they may lead by then.
public final class TokenExpiry {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration KEPT = Duration.ofHours(1);
  private static final int REMOVALS_MAX = 500;

  private final CommandService commands;
  private final LongSupplier clockMillis;
  private final Background background;

  /// By the id of the token. Only one check runs at a time.
  private Map<String, Long> expiredSinceNanos = Map.of();

  public TokenExpiry(CommandService commands, LongSupplier clockMillis, Background background) {
    this.commands = commands;
    this.clockMillis = clockMillis;
    this.background = background;
  }

  public void start() {
    background.after(INTERVAL, this::check);
  }

  private void check() {
    long nanos = background.nanos();
    long millis = clockMillis.getAsLong();
    Map<String, Long> expired = new TreeMap<>();
    for (AccessToken token : commands.node().access().all()) {
      if (token.hasExpired(millis)) {
        expired.put(token.id(), expiredSinceNanos.getOrDefault(token.id(), nanos));
      }
    }
    expiredSinceNanos = expired;
    if (commands.node().status().leads()) {
      expired.entrySet().stream()
          .filter(since -> nanos - since.getValue() >= KEPT.toNanos())
          .limit(REMOVALS_MAX)
          .map(since -> new AccessChange.RevokeToken(since.getKey()))
          .forEach(removal -> commands.submit(Caller.NODE, removal, _ -> {}));
    }
    start();
  }
}
