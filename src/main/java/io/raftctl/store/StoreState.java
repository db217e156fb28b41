package io.raftctl.store;

import io.raftctl.statemachine.StateMachine;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.KeySpaceFormat;
import io.raftctl.store.keyspace.KeyValue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Comparator;

/// All keys at one moment, and their format in a snapshot.
///
/// Until the store records revisions, the format is that of release 0.1.0. It is big-endian:
/// version (1 byte, 1), number of keys (8), then each key and its value, in the order of [#pairs]:
/// length (4) and UTF-8 of the key, length (4) and UTF-8 of the value. [KeySpaceFormat] describes
/// the later format.
record StoreState(KeySpace space) implements StateMachine.State {
  private static final int VERSION = 1;

  @Override
  public void write(OutputStream target) throws IOException {
    DataOutputStream out = new DataOutputStream(target);
    if (space.hasRevisions()) {
      KeySpaceFormat.write(space, out);
    } else {
      writeValues(out);
    }
    out.flush();
  }

  private void writeValues(DataOutputStream out) throws IOException {
    Collection<KeyValue> pairs = pairs(Bytes.EMPTY);
    out.writeByte(VERSION);
    out.writeLong(pairs.size());
    for (KeyValue pair : pairs) {
      write(out, pair.key());
      write(out, pair.value());
    }
  }

  /// The keys with a prefix, in the order of release 0.1.0, which compares UTF-16 code units. It
  /// differs from the order of bytes only if a key has characters of four bytes.
  Collection<KeyValue> pairs(Bytes prefix) {
    Collection<KeyValue> pairs = space.pairs(KeyRange.prefix(prefix));
    return pairs.stream().anyMatch(pair -> pair.key().hasCharacterOfFourBytes())
        ? pairs.stream().sorted(Comparator.comparing(pair -> pair.key().text())).toList()
        : pairs;
  }

  private static void write(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.length());
    bytes.writeTo(out);
  }

  static StoreState read(InputStream written) throws IOException {
    DataInputStream in = new DataInputStream(written);
    int version = in.readUnsignedByte();
    return switch (version) {
      case VERSION -> new StoreState(readValues(in));
      case KeySpaceFormat.VERSION, KeySpaceFormat.WITH_GAPS ->
          new StoreState(KeySpaceFormat.read(in, version));
      default ->
          throw new IOException(
              "the store's state has the version %d, and this raftctl knows versions up to %d"
                  .formatted(version, KeySpaceFormat.WITH_GAPS));
    };
  }

  private static KeySpace readValues(DataInputStream in) throws IOException {
    KeySpace space = KeySpace.EMPTY;
    for (long left = in.readLong(); left > 0; left--) {
      Bytes key = bytes(in);
      space = space.put(key, bytes(in));
    }
    return space;
  }

  private static Bytes bytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new IOException("the store's state is cut short");
    }
    return Bytes.wrap(bytes);
  }
}
