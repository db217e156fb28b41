package io.raftctl.api;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The members of a cluster, according to its leader's log.
///
/// @param removed ids of former members, which cannot be used again
public record Members(String cluster, List<Member> members, List<String> removed) {
  /// @param address null if the address is only in the settings of the nodes, and not in the log
  /// @param role `voter`, `learner`, `joining` for a learner that is to vote, `leaving` for a voter
  ///   that is being removed
  public record Member(String id, @Nullable String address, String role) {
    public boolean votes() {
      return role.equals("voter");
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
    JsonArray rows = json == null ? null : json.getArray("members");
    if (json == null || rows == null) {
      return null;
    }
    List<Member> members = new ArrayList<>();
    for (Object row : rows) {
      if (!(row instanceof JsonObject member)) {
        return null;
      }
      members.add(
          new Member(
              member.getString("id", "?"),
              member.getString("address"),
              member.getString("role", "?")));
    }
    List<String> removed = new ArrayList<>();
    json.getArray("removed", new JsonArray()).forEach(id -> removed.add(String.valueOf(id)));
    return new Members(json.getString("cluster", ""), members, removed);
  }
}
