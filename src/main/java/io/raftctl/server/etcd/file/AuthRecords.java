package io.raftctl.server.etcd.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.raftctl.proto.etcd.Permission;
import io.raftctl.proto.etcd.Role;
import io.raftctl.proto.etcd.User;
import io.raftctl.proto.etcd.UserAddOptions;
import io.raftctl.statemachine.access.KeyGrant;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.statemachine.access.UserTable;
import io.raftctl.store.request.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/// Users and roles in the records of etcd.
///
/// | bucket | key | value |
/// |---|---|---|
/// | `auth` | `authEnabled`, `authRevision` | 1 or 0; a big-endian number (8) |
/// | `authUsers` | name | `authpb.User` |
/// | `authRoles` | name | `authpb.Role` |
public final class AuthRecords {
  private static final String ENABLED = "authEnabled";
  private static final String REVISION = "authRevision";

  private AuthRecords() {}

  public static Permission permission(KeyGrant grant) {
    return Permission.newBuilder()
        .setPermType(
            switch (grant.kind()) {
              case READ -> Permission.Type.READ;
              case WRITE -> Permission.Type.WRITE;
              case READ_WRITE -> Permission.Type.READWRITE;
            })
        .setKey(ByteString.copyFrom(grant.startBytes()))
        .setRangeEnd(ByteString.copyFrom(grant.endBytes()))
        .build();
  }

  /// @throws IllegalArgumentException if its type is unknown, or a key is too long
  public static KeyGrant grant(Permission permission) {
    return KeyGrant.of(
        switch (permission.getPermType()) {
          case READ -> KeyGrant.Kind.READ;
          case WRITE -> KeyGrant.Kind.WRITE;
          case READWRITE -> KeyGrant.Kind.READ_WRITE;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException("a permission must be READ, WRITE or READWRITE");
        },
        permission.getKey().toByteArray(),
        permission.getRangeEnd().toByteArray());
  }

  static Map<String, BoltWriter.Bucket> buckets(UserTable table) {
    return Map.of(
        "auth", tree -> addState(table, tree),
        "authUsers", tree -> addUsers(table, tree),
        "authRoles", tree -> addRoles(table, tree));
  }

  private static void addState(UserTable table, BoltWriter.Tree tree) throws IOException {
    tree.add(ENABLED.getBytes(US_ASCII), new byte[] {(byte) (table.isEnabled() ? 1 : 0)});
    byte[] revision = ByteBuffer.allocate(Long.BYTES).putLong(table.revision()).array();
    tree.add(REVISION.getBytes(US_ASCII), revision);
  }

  private static void addUsers(UserTable table, BoltWriter.Tree tree) throws IOException {
    for (String name : byBytes(table.users().keySet())) {
      UserTable.User user = Objects.requireNonNull(table.users().get(name));
      boolean hasNoPassword = user.hash().equals(UserTable.User.NO_PASSWORD);
      User row =
          User.newBuilder()
              .setName(ByteString.copyFromUtf8(name))
              .setPassword(ByteString.copyFrom(hasNoPassword ? "" : user.hash(), ISO_8859_1))
              .addAllRoles(byBytes(user.roles()))
              .setOptions(UserAddOptions.newBuilder().setNoPassword(hasNoPassword))
              .build();
      tree.add(row.getName().toByteArray(), row.toByteArray());
    }
  }

  private static void addRoles(UserTable table, BoltWriter.Tree tree) throws IOException {
    for (String name : byBytes(table.roles().keySet())) {
      Role.Builder row = Role.newBuilder().setName(ByteString.copyFromUtf8(name));
      table
          .roles()
          .getOrDefault(name, List.of())
          .forEach(it -> row.addKeyPermission(permission(it)));
      tree.add(row.getName().toByteArray(), row.build().toByteArray());
    }
  }

  private static List<String> byBytes(Collection<String> names) {
    return names.stream().sorted(Comparator.comparing(Bytes::of)).toList();
  }

  /// @throws IllegalArgumentException if a record exceeds a limit of raftctl
  static UserTable read(BoltReader database) throws IOException {
    Map<String, ByteBuffer> state = new TreeMap<>();
    database.read(
        "auth",
        (key, value) ->
            state.put(
                US_ASCII.decode(key).toString(),
                ByteString.copyFrom(value).asReadOnlyByteBuffer()));
    TreeMap<String, UserTable.User> users = new TreeMap<>();
    database.read(
        "authUsers",
        (_, value) -> {
          User row = User.parseFrom(value);
          String hash =
              row.getOptions().getNoPassword()
                  ? UserTable.User.NO_PASSWORD
                  : UserChange.requireShort(row.getPassword().toString(ISO_8859_1));
          List<String> roles = row.getRolesList().stream().map(UserChange::requireShort).toList();
          users.put(
              UserChange.requireShort(row.getName().toStringUtf8()),
              new UserTable.User(hash, roles));
        });
    TreeMap<String, List<KeyGrant>> roles = new TreeMap<>();
    database.read(
        "authRoles",
        (_, value) -> {
          Role row = Role.parseFrom(value);
          roles.put(
              UserChange.requireShort(row.getName().toStringUtf8()),
              row.getKeyPermissionList().stream().map(AuthRecords::grant).toList());
        });
    ByteBuffer revision = state.getOrDefault(REVISION, ByteBuffer.allocate(Long.BYTES));
    database.require(revision.remaining() == Long.BYTES, "the revision of its users is wrong");
    return new UserTable(
        ByteBuffer.wrap(new byte[] {1}).equals(state.get(ENABLED)),
        Math.max(revision.getLong(), 1L + users.size() + roles.size()),
        "",
        TreePMap.fromSortedMap(users),
        TreePMap.fromSortedMap(roles));
  }
}
