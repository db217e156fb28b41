package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.file.FileReplacement;
import io.raftctl.statemachine.access.AccessFormat;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.UserTable;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.pcollections.TreePMap;

/// The copy of the [AccessTable] in a data directory, in [AccessFormat] with a CRC-32C (8 bytes).
///
/// A node that starts applies its log only once it has a leader. Until then it would not know that
/// Auth is on, so it admits clients by this copy. Without users, the copy is an empty table. It
/// shows that the node has caught up before, and found none.
///
/// The file `node-token` beside it lets the owner of the directory send requests as a node.
public final class AccessFile {
  /// Takes the place of a damaged copy: Auth is on, and there is no user.
  private static final AccessTable CLOSED =
      new AccessTable(
          Long.MAX_VALUE,
          TreePMap.empty(),
          new UserTable(true, Long.MAX_VALUE, "", TreePMap.empty(), TreePMap.empty()));

  private final Path directory;

  /// @param directory the data directory
  public AccessFile(Path directory) {
    this.directory = directory;
  }

  Path directory() {
    return directory;
  }

  private Path file() {
    return directory.resolve("access");
  }

  boolean exists() {
    return Files.exists(file());
  }

  /// The empty table if there is no copy.
  AccessTable read() {
    if (!exists()) {
      return AccessTable.EMPTY;
    }
    try {
      CRC32C checksum = new CRC32C();
      var bytes = new ByteArrayInputStream(Files.readAllBytes(file()));
      DataInputStream in = new DataInputStream(new CheckedInputStream(bytes, checksum));
      AccessTable table = AccessFormat.read(in);
      return checksum.getValue() == in.readLong() ? table : CLOSED;
    } catch (IOException damaged) {
      return CLOSED;
    }
  }

  public void write(AccessTable table) throws IOException {
    try (FileReplacement replacement = FileReplacement.of(file())) {
      CRC32C checksum = new CRC32C();
      var out = new DataOutputStream(new CheckedOutputStream(replacement.content(), checksum));
      AccessFormat.write(table, out);
      out.writeLong(checksum.getValue());
      replacement.finishDurably();
    }
    if (!table.users().isUsed()) {
      return;
    }
    try (FileReplacement replacement = FileReplacement.of(directory.resolve("node-token"))) {
      replacement.content().write(Objects.toString(table.users().nodeToken(), "").getBytes(UTF_8));
      replacement.finishDurably();
    }
  }
}
