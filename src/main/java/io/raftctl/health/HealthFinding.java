package io.raftctl.health;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A problem of a cluster.
///
/// @param node the node to look at; null for the whole cluster
/// @param evidence whole sentences, as is the remedy
public record HealthFinding(Kind kind, @Nullable String node, String evidence, String remedy) {
  /// Causes come before their usual effects.
  public enum Kind {
    ALARM,
    CORRUPT_DATA,
    LOST_VOTE,
    DISK_FULL,
    HEAP_FULL,
    QUOTA_FULL,
    SNAPSHOTS_FAIL,
    PROGRAM_FAILS,
    PROGRAM_DIVERGES,
    WRONG_CERTIFICATE,
    WRONG_IDENTITY,
    BLOCKED,
    NOT_RUNNING,
    CONNECTION_LIMIT,
    FREQUENT_RESTARTS,
    CORRUPT_MESSAGES,
    PACKET_LOSS,
    UNREACHABLE,
    ONE_WAY_LINK,
    SLOW_DISK,
    STALLED_FOLLOWER,
    STALLED_COMMIT,
    STALLED_APPLY,
    SLOW_LINK,
    LAGGING_FOLLOWER,
    CLOCK_SKEW,
    FREQUENT_ELECTIONS,
    DISK_NEARLY_FULL,
    HEAP_NEARLY_FULL,
    QUOTA_NEARLY_FULL,
    BLOCKED_OUTPUT,
    CERTIFICATE_EXPIRY,
    MIXED_TIMEOUTS,
    MIXED_VERSIONS;

    public String code() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  JsonObject json() {
    return JsonData.of("code", kind.code())
        .and("node", node)
        .and("evidence", evidence)
        .and("remedy", remedy);
  }
}
