package io.raftctl.api.status;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of a cluster, according to its leader's log.
///
/// @param removed ids of former members
public record Members(String cluster, List<Member> members, List<String> removed) {
  /// The part that a member takes in the cluster.
  public enum Kind {
    VOTER,
    LEARNER,
    /// A learner that is to vote.
    JOINING,
    /// A voter that is being removed.
    LEAVING;

    /// The kind in JSON and in tables.
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// LEARNER for an unknown text, as a later release may send others.
    static Kind of(String text) {
      return Stream.of(values()).filter(it -> it.text().equals(text)).findAny().orElse(LEARNER);
    }
  }

  /// @param address null if the address is only in the settings of the nodes, and not in the log
  public record Member(String id, @Nullable String address, Kind kind) {
    public boolean votes() {
      return kind == Kind.VOTER;
    }
  }

  /// A change of the members. Each list may be empty.
  ///
  /// @param add new learners, or members with a new address, as `ID=HOST:PORT`
  /// @param promote ids of learners that are to vote
  /// @param remove ids of members
  public record Change(List<String> add, List<String> promote, List<String> remove) {}

  public Members {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
  }

  public Optional<Member> member(String id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /// Null if the JSON is not such an object.
  public static @Nullable Members of(@Nullable JsonObject json) {
    List<JsonObject> rows = json == null ? null : Json.objects(json, "members");
    if (json == null || rows == null) {
      return null;
    }
    List<Member> members = new ArrayList<>();
    for (JsonObject row : rows) {
      Kind kind = Kind.of(row.getString("role", ""));
      members.add(new Member(row.getString("id", "?"), row.getString("address"), kind));
    }
    return new Members(json.getString("cluster", ""), members, Json.texts(json, "removed"));
  }

  /// The answer to `GET /v1/members` (docs/reference/http.md).
  public JsonObject json() {
    JsonArray rows = new JsonArray();
    for (Member member : members) {
      JsonObject row = new JsonObject();
      row.put("id", member.id());
      row.put("address", member.address());
      row.put("role", member.kind().text());
      rows.add(row);
    }
    return JsonData.of("cluster", cluster)
        .and("members", rows)
        .and("removed", new JsonArray(removed));
  }
}
