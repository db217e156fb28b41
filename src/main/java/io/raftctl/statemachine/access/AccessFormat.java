package io.raftctl.statemachine.access;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/// The format of tokens and users in snapshots and in the log. Numbers are big-endian, and texts
/// are written by DataOutput.writeUTF.
///
/// ```
/// table   version (4 bytes)  changedAt (8)  count (4)  token …, ids ascending
///         in version 2: each token is followed by its end (8), and the last one by `users`
/// token   hash  name  prefix  count of roles (1)  role …
/// users   isEnabled (1)  revision (8)  loginKey  count (4)  user …  count (4)  role …
/// user    name  hash  count (4)  name of a role …
/// role    name  count (4)  grant …
/// grant   kind (1)  start  end
/// change  kind (1): 1 create, then a token; 2 revoke, then the id; 3 create, then a token and its
///         end (8); 4 users, then their kind (1)  name  role or secret  grant
/// ```
///
/// A table without users, and without tokens that expire, has version 1, that of release 0.2.0.
@SuppressWarnings("EnumOrdinal") // The enums say that their order is stored.
public final class AccessFormat {
  private static final int WITHOUT_USERS = 1;
  private static final int VERSION = 2;
  private static final byte CREATE = 1;
  private static final byte REVOKE = 2;
  private static final byte CREATE_WITH_END = 3;
  private static final byte USERS = 4;

  private AccessFormat() {}

  public static void write(AccessTable table, DataOutput out) throws IOException {
    boolean isNew =
        table.users().isUsed() || table.all().stream().anyMatch(token -> token.endMillis() != 0);
    out.writeInt(isNew ? VERSION : WITHOUT_USERS);
    out.writeLong(table.changedAt());
    out.writeInt(table.all().size());
    for (AccessToken token : table.all()) {
      write(token, isNew, out);
    }
    if (isNew) {
      write(table.users(), out);
    }
  }

  private static void write(UserTable table, DataOutput out) throws IOException {
    out.writeBoolean(table.isEnabled());
    out.writeLong(table.revision());
    out.writeUTF(table.loginKey());
    out.writeInt(table.users().size());
    for (Map.Entry<String, UserTable.User> user : table.users().entrySet()) {
      out.writeUTF(user.getKey());
      out.writeUTF(user.getValue().hash());
      out.writeInt(user.getValue().roles().size());
      for (String role : user.getValue().roles()) {
        out.writeUTF(role);
      }
    }
    out.writeInt(table.roles().size());
    for (Map.Entry<String, List<KeyGrant>> role : table.roles().entrySet()) {
      out.writeUTF(role.getKey());
      out.writeInt(role.getValue().size());
      for (KeyGrant grant : role.getValue()) {
        write(grant, out);
      }
    }
  }

  private static void write(KeyGrant grant, DataOutput out) throws IOException {
    out.writeByte(grant.kind().ordinal());
    out.writeUTF(grant.start());
    out.writeUTF(grant.end());
  }

  private static void write(AccessToken token, boolean hasEnd, DataOutput out) throws IOException {
    out.writeUTF(token.hash());
    out.writeUTF(token.name());
    out.writeUTF(token.prefix());
    out.writeByte(token.roles().size());
    for (String role : token.roles()) {
      out.writeUTF(role);
    }
    if (hasEnd) {
      out.writeLong(token.endMillis());
    }
  }

  /// @throws IOException if the bytes are damaged, or have an unknown version
  public static AccessTable read(DataInput in) throws IOException {
    int version = in.readInt();
    if (version != VERSION && version != WITHOUT_USERS) {
      throw new IOException(
          "tokens of version " + version + "; this raftctl reads versions up to " + VERSION);
    }
    long changedAt = in.readLong();
    int count = in.readInt();
    TreePMap<String, AccessToken> byId = TreePMap.empty();
    for (int i = 0; i < count; i++) {
      AccessToken token = readToken(in, version == VERSION);
      if (!byId.isEmpty() && byId.lastKey().compareTo(token.id()) >= 0) {
        throw new IOException("the table of tokens is corrupt");
      }
      byId = byId.plus(token.id(), token);
    }
    return new AccessTable(changedAt, byId, version == VERSION ? readUsers(in) : UserTable.EMPTY);
  }

  private static UserTable readUsers(DataInput in) throws IOException {
    boolean isEnabled = in.readBoolean();
    long revision = in.readLong();
    String loginKey = in.readUTF();
    TreePMap<String, UserTable.User> users = TreePMap.empty();
    for (int left = in.readInt(); left > 0; left--) {
      users =
          users.plus(
              in.readUTF(), new UserTable.User(in.readUTF(), readList(in, DataInput::readUTF)));
    }
    TreePMap<String, List<KeyGrant>> roles = TreePMap.empty();
    for (int left = in.readInt(); left > 0; left--) {
      roles = roles.plus(in.readUTF(), readList(in, AccessFormat::readGrant));
    }
    return new UserTable(isEnabled, revision, loginKey, users, roles);
  }

  private interface Element<T> {
    T read(DataInput in) throws IOException;
  }

  private static <T> List<T> readList(DataInput in, Element<T> element) throws IOException {
    List<T> all = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      all.add(element.read(in));
    }
    return List.copyOf(all);
  }

  private static KeyGrant readGrant(DataInput in) throws IOException {
    KeyGrant.Kind kind = readKind(KeyGrant.Kind.values(), in);
    try {
      return KeyGrant.of(
          kind, HexFormat.of().parseHex(in.readUTF()), HexFormat.of().parseHex(in.readUTF()));
    } catch (IllegalArgumentException e) {
      throw new IOException("a permission is corrupt", e);
    }
  }

  private static <K> K readKind(K[] kinds, DataInput in) throws IOException {
    int position = in.readUnsignedByte();
    if (position >= kinds.length) {
      throw new IOException("a change of users or a permission has the unknown kind " + position);
    }
    return kinds[position];
  }

  private static AccessToken readToken(DataInput in, boolean hasEnd) throws IOException {
    String hash = in.readUTF();
    String name = in.readUTF();
    String prefix = in.readUTF();
    int count = in.readUnsignedByte();
    List<String> roles = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      roles.add(in.readUTF());
    }
    try {
      return new AccessToken(hash, name, roles, prefix, hasEnd ? in.readLong() : 0);
    } catch (IllegalArgumentException e) {
      throw new IOException("a token is corrupt: " + e.getMessage(), e);
    }
  }

  public static void write(AccessChange change, DataOutput out) throws IOException {
    switch (change) {
      case AccessChange.CreateToken(AccessToken token) -> {
        out.writeByte(token.endMillis() == 0 ? CREATE : CREATE_WITH_END);
        write(token, token.endMillis() != 0, out);
      }
      case AccessChange.RevokeToken(String id) -> {
        out.writeByte(REVOKE);
        out.writeUTF(id);
      }
      case UserChange(UserChange.Kind kind, String name, String role, String secret, var keys) -> {
        out.writeByte(USERS);
        out.writeByte(kind.ordinal());
        out.writeUTF(name);
        out.writeUTF(role + secret); // No kind has both.
        write(keys, out);
      }
    }
  }

  /// @throws IOException if the bytes are damaged, or come from a later release
  public static AccessChange readChange(DataInput in) throws IOException {
    byte kind = in.readByte();
    return switch (kind) {
      case CREATE, CREATE_WITH_END -> new AccessChange.CreateToken(readToken(in, kind != CREATE));
      case USERS -> readUserChange(in);
      case REVOKE -> new AccessChange.RevokeToken(in.readUTF());
      default -> throw new IOException("a change of tokens has the unknown kind " + kind);
    };
  }

  private static UserChange readUserChange(DataInput in) throws IOException {
    UserChange change = new UserChange(readKind(UserChange.Kind.values(), in), in.readUTF());
    return switch (change.kind()) {
      case USER_GRANT_ROLE, USER_REVOKE_ROLE ->
          change.withRole(in.readUTF()).withKeys(readGrant(in));
      default -> change.withSecret(in.readUTF()).withKeys(readGrant(in));
    };
  }
}
