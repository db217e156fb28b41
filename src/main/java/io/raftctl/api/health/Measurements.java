package io.raftctl.api.health;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The figures by which a node's health is judged. They contain no keys, values or secrets.
///
/// @param clockMillis the node's wall clock, since 1970
/// @param oldVoters the second majority that a joint change needs; otherwise empty
/// @param alarm whether an operator has raised an alarm, as far as this node knows
public record Measurements(
    String version,
    long clockMillis,
    List<String> voters,
    List<String> oldVoters,
    boolean alarm,
    boolean programFails,
    Space space,
    Progress progress,
    List<Peer> peers,
    List<Certificate> certificates) {
  /// For a node of a release before 0.6.0.
  public static final Measurements NONE = of(new JsonObject());

  /// @param dataBytes the size of keys and history
  /// @param snapshotBytes as in [DiskMargin]; 0 for releases before 0.7.0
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
          Objects.requireNonNullElse(Json.number(json, "snapshotBytes"), 0L),
          Json.number(json, "freeBytes"),
          json.getLong("heapUsedBytes"),
          json.getLong("heapBytes"),
          json.getLong("quotaPercent"));
    }
  }

  /// Each delay is 0 unless it is longer than a healthy node's.
  ///
  /// @param blockedMillis the time that the current fsync or turn has taken so far
  /// @param slowSyncMillis the time of a recent slow fsync
  /// @param recentLeaderChanges those of the last five minutes
  public record Progress(
      long commitStalledMillis,
      long applyStalledMillis,
      long blockedMillis,
      long slowSyncMillis,
      long recentLeaderChanges,
      long electionTimeoutMillis) {

    JsonObject json() {
      return JsonData.of("commitStalledMillis", commitStalledMillis)
          .and("applyStalledMillis", applyStalledMillis)
          .and("blockedMillis", blockedMillis)
          .and("slowSyncMillis", slowSyncMillis)
          .and("recentLeaderChanges", recentLeaderChanges)
          .and("electionTimeoutMillis", electionTimeoutMillis);
    }

    static Progress of(JsonObject json) {
      return new Progress(
          json.getLong("commitStalledMillis"),
          json.getLong("applyStalledMillis"),
          json.getLong("blockedMillis"),
          json.getLong("slowSyncMillis"),
          json.getLong("recentLeaderChanges"),
          json.getLong("electionTimeoutMillis"));
    }
  }

  /// Another member, as this node sees it. Only a leader knows the last three components.
  ///
  /// @param clockAheadMillis how far this node's clock is ahead of the peer's; null if it is
  ///   unknown
  /// @param lag the number of entries that the peer lacks
  /// @param stalledMillis the time for which it has answered heartbeats, but stored none of them
  public record Peer(
      String id,
      String address,
      @Nullable LinkFailure failure,
      @Nullable Long clockAheadMillis,
      long lag,
      boolean silent,
      long stalledMillis) {

    JsonObject json() {
      return JsonData.of("id", id)
          .and("address", address)
          .and("failure", failure == null ? null : failure.json())
          .and("clockAheadMillis", clockAheadMillis)
          .and("lag", lag)
          .and("silent", silent)
          .and("stalledMillis", stalledMillis);
    }

    static Peer of(JsonObject json) {
      return new Peer(
          json.getString("id", ""),
          json.getString("address", ""),
          json.getObject("failure") == null ? null : LinkFailure.of(json.getObject("failure")),
          Json.number(json, "clockAheadMillis"),
          json.getLong("lag"),
          json.getBoolean("silent"),
          json.getLong("stalledMillis"));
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

  public JsonObject json() {
    return JsonData.of("version", version)
        .and("clockMillis", clockMillis)
        .and("voters", new JsonArray(voters))
        .and("oldVoters", new JsonArray(oldVoters))
        .and("alarm", alarm)
        .and("programFails", programFails)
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
        json.getBoolean("programFails"),
        Space.of(json.getObject("space", new JsonObject())),
        Progress.of(json.getObject("progress", new JsonObject())),
        list(json, "peers", Peer::of),
        list(json, "certificates", Certificate::of));
  }

  static <T> List<T> list(JsonObject json, String name, Function<JsonObject, T> read) {
    List<JsonObject> elements = Json.objects(json, name);
    return elements == null ? List.of() : elements.stream().map(read).toList();
  }
}
