package io.raftctl.server.etcd;

import static io.raftctl.proto.etcd.KeyValue.CREATE_REVISION_FIELD_NUMBER;
import static io.raftctl.proto.etcd.KeyValue.KEY_FIELD_NUMBER;
import static io.raftctl.proto.etcd.KeyValue.LEASE_FIELD_NUMBER;
import static io.raftctl.proto.etcd.KeyValue.MOD_REVISION_FIELD_NUMBER;
import static io.raftctl.proto.etcd.KeyValue.VALUE_FIELD_NUMBER;
import static io.raftctl.proto.etcd.KeyValue.VERSION_FIELD_NUMBER;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.raftctl.server.connection.ShortMessage;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The same bytes as [StoreReplies#keyValue]. Their length is known without a read of the value.
public record ShortPair(KeyValue pair, int length) implements ShortMessage {
  private static final int BYTES_MAX = 2 << 10;

  public ShortPair(KeyValue pair) {
    this(
        pair,
        bytesLength(pair.key().length())
            + numberLength(pair.createRevision())
            + numberLength(pair.modRevision())
            + numberLength(pair.version())
            + bytesLength(pair.valueLength())
            + numberLength(pair.lease()));
  }

  /// Whether a reply may encode the pair in one step.
  static boolean fits(@Nullable KeyValue pair) {
    return pair == null || pair.length() <= BYTES_MAX;
  }

  /// Each tag has one byte, and empty fields are left out.
  private static int bytesLength(int bytes) {
    return bytes == 0 ? 0 : 1 + CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes;
  }

  private static int numberLength(long number) {
    return number == 0 ? 0 : 1 + CodedOutputStream.computeInt64SizeNoTag(number);
  }

  int lengthAsField() {
    return bytesLength(length);
  }

  void writeAsField(int field, CodedOutputStream out) throws IOException {
    out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(length);
    writeTo(out);
  }

  @Override
  public boolean readsDisk() {
    return pair.isLarge();
  }

  @Override
  public void writeTo(CodedOutputStream out) throws IOException {
    write(KEY_FIELD_NUMBER, pair.key(), out);
    write(CREATE_REVISION_FIELD_NUMBER, pair.createRevision(), out);
    write(MOD_REVISION_FIELD_NUMBER, pair.modRevision(), out);
    write(VERSION_FIELD_NUMBER, pair.version(), out);
    write(VALUE_FIELD_NUMBER, pair.value(), out);
    write(LEASE_FIELD_NUMBER, pair.lease(), out);
  }

  private static void write(int field, Bytes bytes, CodedOutputStream out) throws IOException {
    if (bytes.length() > 0) {
      out.writeByteArray(field, bytes.shared());
    }
  }

  private static void write(int field, long number, CodedOutputStream out) throws IOException {
    if (number != 0) {
      out.writeInt64(field, number);
    }
  }

  @Override
  public void printJson(StringBuilder json) {
    int start = json.length();
    print("key", pair.key(), json);
    print("create_revision", pair.createRevision(), json);
    print("mod_revision", pair.modRevision(), json);
    print("version", pair.version(), json);
    print("value", pair.value(), json);
    print("lease", pair.lease(), json);
    json.setCharAt(start, '{'); // In place of the first comma. Each pair has a revision.
    json.append('}');
  }

  private static void print(String field, Bytes bytes, StringBuilder json) {
    if (bytes.length() > 0) {
      String text = Base64.getEncoder().encodeToString(bytes.shared());
      json.append(",\"").append(field).append("\":\"").append(text).append('"');
    }
  }

  private static void print(String field, long number, StringBuilder json) {
    if (number != 0) {
      json.append(",\"").append(field).append("\":\"").append(number).append('"');
    }
  }
}
