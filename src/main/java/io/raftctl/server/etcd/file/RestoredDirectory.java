package io.raftctl.server.etcd.file;

import com.google.protobuf.InvalidProtocolBufferException;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.proto.etcd.StoredEntry;
import io.raftctl.proto.etcd.StoredRecord;
import io.raftctl.proto.etcd.StoredState;
import io.raftctl.security.Tokens;
import io.raftctl.statemachine.access.AccessFormat;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A data directory that `etcdutl snapshot restore` has made.
///
/// Once etcd has run in a directory, its database may lag behind its log, and differ from those of
/// the other members. A restore writes a log of term 1, and etcd's first election begins term 2.
///
/// @param directory the `--data-dir` of etcd
/// @param logs its `--wal-dir`
public record RestoredDirectory(Path directory, Path logs) {
  private static final int ENTRY = 2;
  private static final int STATE = 3;

  /// A restore writes only the members into the log.
  private static final int RECORD_BYTES_MAX = 1 << 20;

  private static final String MEMBER_START = "{\"id\":";

  /// A founding member, as the restore has named it.
  public record Member(String name, List<String> urls) {}

  public Path database() {
    return directory.resolve("member/snap/db");
  }

  /// Whether etcd or its restore has written into the directory.
  public boolean exists() {
    return Files.exists(directory.resolve("member/wal")) || Files.exists(database());
  }

  /// The members that the restore has written into the log; null if etcd has run since.
  public @Nullable List<Member> members() throws IOException {
    List<Path> segments;
    try (Stream<Path> files = Files.list(logs)) {
      segments = files.filter(file -> file.toString().endsWith(".wal")).toList();
    }
    if (segments.size() != 1) {
      return null;
    }
    try (var log =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(segments.getFirst())))) {
      return membersOfFirstTerm(log);
    } catch (EOFException | InvalidProtocolBufferException damaged) {
      return null;
    }
  }

  /// Each record follows its length (8 bytes, little-endian), whose highest byte counts the padding
  /// after the record. Zeros follow the last one.
  private static @Nullable List<Member> membersOfFirstTerm(DataInputStream log) throws IOException {
    List<Member> members = new ArrayList<>();
    for (long head = log.readLong(); head != 0; head = log.available() > 0 ? log.readLong() : 0) {
      long length = Long.reverseBytes(head) & 0xff_ffff_ffff_ffffL;
      if (length > RECORD_BYTES_MAX) {
        return null;
      }
      StoredRecord record = StoredRecord.parseFrom(log.readNBytes((int) length));
      log.skipNBytes(head & 7);
      if ((record.getType() == ENTRY && StoredEntry.parseFrom(record.getData()).getTerm() > 1)
          || (record.getType() == STATE && StoredState.parseFrom(record.getData()).getTerm() > 1)) {
        return null;
      }
      // An entry that adds a member ends with that member in JSON.
      String text = record.getData().toStringUtf8();
      int start = record.getType() == ENTRY ? text.indexOf(MEMBER_START) : -1;
      JsonObject member = start < 0 ? null : Json.object(text.substring(start));
      if (member != null) {
        members.add(new Member(member.getString("name", ""), Json.texts(member, "peerURLs")));
      }
    }
    return members;
  }

  public EtcdSnapshot.Content content() throws IOException {
    return EtcdSnapshot.readDatabase(database(), database().toString());
  }

  /// Eight letters and digits that differ for different states.
  public static String fingerprint(EtcdSnapshot.Content content) throws IOException {
    MessageDigest hash = Tokens.sha256();
    var bytes = new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
    content.keys().write(bytes);
    AccessFormat.write(content.access(0), bytes);
    return HexFormat.of().formatHex(hash.digest(), 0, 4);
  }
}
