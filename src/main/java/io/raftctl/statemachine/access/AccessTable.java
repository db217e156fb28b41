package io.raftctl.statemachine.access;

import io.raftctl.statemachine.Reply;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The tokens and users of a cluster. It is immutable: each change returns a new table.
///
/// @param changedAt the index of the last entry with an accepted [AccessChange]; 0 if there is none
/// @param byId the tokens by [AccessToken#id()]
public record AccessTable(long changedAt, TreePMap<String, AccessToken> byId, UserTable users) {
  /// The most tokens. Each snapshot contains all of them.
  public static final int TOKENS_MAX = 10_000;

  public static final AccessTable EMPTY = new AccessTable(0, TreePMap.empty(), UserTable.EMPTY);

  /// A changed table, or the same one if the reply is negative.
  public record Changed(AccessTable table, Reply reply) {}

  /// @param index the entry with the change
  public Changed apply(long index, AccessChange change) {
    return switch (change) {
      case AccessChange.CreateToken(AccessToken token) -> create(index, token);
      case AccessChange.RevokeToken(String id) ->
          new Changed(new AccessTable(index, byId.minus(id), users), Reply.ok(""));
      case UserChange ofUsers -> change(index, ofUsers);
    };
  }

  private Changed create(long index, AccessToken token) {
    AccessToken known = byId.get(token.id());
    if (known != null && !known.equals(token)) {
      return new Changed(this, Reply.no("another token has the id " + token.id()));
    }
    if (known == null && byId.size() >= TOKENS_MAX) {
      return new Changed(this, Reply.no("there are " + TOKENS_MAX + " tokens, which is the limit"));
    }
    return new Changed(new AccessTable(index, byId.plus(token.id(), token), users), Reply.ok(""));
  }

  private Changed change(long index, UserChange change) {
    try {
      return new Changed(new AccessTable(index, byId, users.apply(change)), Reply.ok(""));
    } catch (UserRefusal.RefusedException refusal) {
      return new Changed(this, Reply.no(String.valueOf(refusal.getMessage())));
    }
  }

  /// This table, or a copy from before the start of the node if that is newer.
  public AccessTable orNewer(AccessTable copy) {
    return changedAt >= copy.changedAt ? this : copy;
  }

  /// The same table without the key of logins, as a backup has it.
  public AccessTable withoutLogins() {
    return new AccessTable(changedAt, byId, users.withLoginKey(""));
  }

  /// The same users, whose logins have ended, and no access tokens.
  public AccessTable withoutTokens() {
    return new AccessTable(changedAt, TreePMap.empty(), users.withLoginKey(""));
  }

  /// The table of a restored cluster after its first entry. The logins of the old cluster end.
  public AccessTable restoredAt(long index, boolean dropsTokens) {
    return new AccessTable(index, dropsTokens ? TreePMap.empty() : byId, users.withLoginKey(""));
  }

  /// The token with this hash; null if there is none.
  public @Nullable AccessToken ofHash(String hash) {
    AccessToken token = byId.get(AccessToken.idOf(hash));
    return token != null && token.hash().equals(hash) ? token : null;
  }

  /// All tokens in the order of their ids.
  public Collection<AccessToken> all() {
    return byId.values();
  }
}
