package io.raftctl.health;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The figures by which a node's health is judged. They contain no keys, values or secrets.
///
/// @param clockMillis the node's wall clock, since 1970
/// @param oldVoters the second majority that a joint change needs; otherwise empty
/// @param alarm whether an operator has raised an alarm, as far as this node knows
/// @param duties those that are failing or behind
public record Measurements(
    String version,
    long clockMillis,
    List<String> voters,
    List<String> oldVoters,
    boolean alarm,
    List<DutyReport> duties,
    Space space,
    Progress progress,
    List<Peer> peers,
    List<Certificate> certificates) {
  /// @param dataBytes the size of keys and history
  /// @param snapshotBytes as in [DiskMargin]
  /// @param freeBytes that of the disk; null if it is unknown
  /// @param heapUsedBytes the heap that keys and sessions take, without garbage
  public record Space(
      long dataBytes,
      long snapshotBytes,
      @Nullable Long freeBytes,
      long heapUsedBytes,
      long heapBytes,
      long quotaPercent) {

    JsonObject json() {
      return JsonData.of("dataBytes", dataBytes)
          .and("snapshotBytes", snapshotBytes)
          .and("freeBytes", freeBytes)
          .and("heapUsedBytes", heapUsedBytes)
          .and("heapBytes", heapBytes)
          .and("quotaPercent", quotaPercent);
    }

    static Space of(JsonObject json) {
      return new Space(
          json.getLong("dataBytes"),
          json.getLong("snapshotBytes"),
          Json.number(json, "freeBytes"),
          json.getLong("heapUsedBytes"),
          json.getLong("heapBytes"),
          json.getLong("quotaPercent"));
    }
  }

  /// @param slowSyncMillis the time of a recent slow fsync, or 0
  /// @param recentLeaderChanges those of the last five minutes
  /// @param retransmittedPercent of the TCP segments that the node's host has recently sent
  public record Progress(
      long slowSyncMillis,
      long recentLeaderChanges,
      long electionTimeoutMillis,
      long retransmittedPercent) {
    JsonObject json() {
      return JsonData.of("slowSyncMillis", slowSyncMillis)
          .and("recentLeaderChanges", recentLeaderChanges)
          .and("electionTimeoutMillis", electionTimeoutMillis)
          .and("retransmittedPercent", retransmittedPercent);
    }

    static Progress of(JsonObject json) {
      return new Progress(
          json.getLong("slowSyncMillis"),
          json.getLong("recentLeaderChanges"),
          json.getLong("electionTimeoutMillis"),
          json.getLong("retransmittedPercent"));
    }
  }

  /// The connection to a peer.
  ///
  /// @param clockAheadMillis how far this node's clock is ahead of the peer's; null if it is
  ///   unknown
  /// @param latePercent of the recent round trips, those that took much longer than the shortest
  /// @param recentRestarts how often the peer has restarted in the last ten minutes
  public record Link(
      @Nullable LinkFailure failure,
      @Nullable Long clockAheadMillis,
      long latePercent,
      long recentRestarts) {}

  /// A leader's view of a follower. Each time is 0 unless it is longer than a healthy node's.
  ///
  /// @param lag the number of entries that the peer lacks
  /// @param stalledMillis the time for which it has answered heartbeats, but stored none of them
  /// @param behindMillis the time for which it has stored committed entries only seconds later
  public record Replication(long lag, boolean silent, long stalledMillis, long behindMillis) {
    public static final Replication NONE = new Replication(0, false, 0, 0);
  }

  /// Another member, as this node sees it.
  public record Peer(String id, String address, Link link, Replication replication) {
    JsonObject json() {
      return JsonData.of("id", id)
          .and("address", address)
          .and("failure", link.failure == null ? null : link.failure.json())
          .and("clockAheadMillis", link.clockAheadMillis)
          .and("latePercent", link.latePercent)
          .and("recentRestarts", link.recentRestarts)
          .and("lag", replication.lag)
          .and("silent", replication.silent)
          .and("stalledMillis", replication.stalledMillis)
          .and("behindMillis", replication.behindMillis);
    }

    static Peer of(JsonObject json) {
      JsonObject failure = json.getObject("failure");
      return new Peer(
          json.getString("id", ""),
          json.getString("address", ""),
          new Link(
              failure == null ? null : LinkFailure.of(failure),
              Json.number(json, "clockAheadMillis"),
              json.getLong("latePercent"),
              json.getLong("recentRestarts")),
          new Replication(
              json.getLong("lag"),
              json.getBoolean("silent"),
              json.getLong("stalledMillis"),
              json.getLong("behindMillis")));
    }
  }

  /// @param expiryMillis that of the certificate or of its CA, whichever is earlier
  public record Certificate(String file, long expiryMillis) {

    JsonObject json() {
      return JsonData.of("file", file).and("expiryMillis", expiryMillis);
    }

    static Certificate of(JsonObject json) {
      return new Certificate(json.getString("file", ""), json.getLong("expiryMillis"));
    }
  }

  public Optional<DutyReport> report(Duty duty) {
    return duties.stream().filter(report -> report.duty() == duty).findAny();
  }

  /// Whether a duty is failing or behind.
  public boolean reports(Duty duty) {
    return report(duty).isPresent();
  }

  /// Whether a reported duty has this consequence.
  public boolean has(Duty.Consequence consequence) {
    return duties.stream().anyMatch(report -> report.duty().has(consequence));
  }

  public JsonObject json() {
    return JsonData.of("version", version)
        .and("clockMillis", clockMillis)
        .and("voters", new JsonArray(voters))
        .and("oldVoters", new JsonArray(oldVoters))
        .and("alarm", alarm)
        .and("duties", new JsonArray(duties.stream().map(DutyReport::json).toList()))
        .and("space", space.json())
        .and("progress", progress.json())
        .and("peers", new JsonArray(peers.stream().map(Peer::json).toList()))
        .and("certificates", new JsonArray(certificates.stream().map(Certificate::json).toList()));
  }

  public static Measurements of(JsonObject json) {
    return new Measurements(
        json.getString("version", ""),
        json.getLong("clockMillis"),
        Json.texts(json, "voters"),
        Json.texts(json, "oldVoters"),
        json.getBoolean("alarm"),
        list(json, "duties", DutyReport::of).stream().flatMap(Optional::stream).toList(),
        Space.of(json.getObject("space", new JsonObject())),
        Progress.of(json.getObject("progress", new JsonObject())),
        list(json, "peers", Peer::of),
        list(json, "certificates", Certificate::of));
  }

  private static <T> List<T> list(JsonObject json, String name, Function<JsonObject, T> read) {
    List<JsonObject> elements = Json.objects(json, name);
    return elements == null ? List.of() : elements.stream().map(read).toList();
  }
}
