package io.raftctl.store.request;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The parts that the formats of requests, results and key spaces share. Numbers are big-endian.
///
/// ```
/// bytes   length (4)  content
/// list    count (4)  element …
/// number  7 bits in each byte, the lowest first; the highest bit is set if more follow
/// pair    new (1)  key (bytes)  value (bytes)  modRevision (number)
///         if new is 0: createRevision (number)  version (number)  lease (number)
/// ```
public final class FieldFormat {
  /// Longer bytes are read in steps, because damaged bytes may contain a huge length.
  private static final int TRUSTED_LENGTH_MAX = 64 << 10;

  private FieldFormat() {}

  @FunctionalInterface
  public interface Writer<T> {
    void write(T element, DataOutputStream out) throws IOException;
  }

  @FunctionalInterface
  public interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  /// The first bytes of a longer input. Bytes and lists that are read from it may end early.
  static final class Start extends DataInputStream {
    Start(byte[] start) {
      super(new ByteArrayInputStream(start));
    }
  }

  /// Whether the input is a [Start] that ends within the next fields. If so, its rest is skipped.
  ///
  /// @param length the length of these fields
  static boolean endsWithin(int length, DataInputStream in) throws IOException {
    boolean ends = in instanceof Start && in.available() < length;
    if (ends) {
      in.skipNBytes(in.available());
    }
    return ends;
  }

  public static void write(Bytes bytes, DataOutputStream out) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.shared());
  }

  public static Bytes bytes(DataInputStream in) throws IOException {
    return bytes(endsWithin(Integer.BYTES, in) ? 0 : in.readInt(), in);
  }

  /// Reads the content of `bytes`, after their length.
  public static Bytes bytes(int length, DataInputStream in) throws IOException {
    if (length >= 0 && length <= TRUSTED_LENGTH_MAX && !(in instanceof Start)) {
      byte[] exact = new byte[length];
      in.readFully(exact);
      return Bytes.wrap(exact);
    }
    byte[] content = in.readNBytes(Math.max(0, length));
    require(content.length == length || in instanceof Start);
    return Bytes.wrap(content);
  }

  public static <T> void write(List<? extends T> list, DataOutputStream out, Writer<T> each)
      throws IOException {
    out.writeInt(list.size());
    for (T element : list) {
      each.write(element, out);
    }
  }

  /// Reads a list. Its count reserves no memory, because damaged bytes may contain a huge count.
  public static <T> List<T> list(DataInputStream in, Reader<T> each) throws IOException {
    List<T> list = new ArrayList<>();
    try {
      int count = in.readInt();
      require(count >= 0);
      for (int i = 0; i < count; i++) {
        list.add(each.read(in));
      }
    } catch (EOFException e) {
      if (!(in instanceof Start)) {
        throw e;
      }
    }
    return list;
  }

  public static void write(KeyValue pair, DataOutputStream out) throws IOException {
    out.writeBoolean(pair.isNew());
    write(pair.key(), out);
    writeValue(pair, out);
    writeNumber(pair.modRevision(), out);
    if (!pair.isNew()) {
      writeNumber(pair.createRevision(), out);
      writeNumber(pair.version(), out);
      writeNumber(pair.lease(), out);
    }
  }

  public static KeyValue pair(DataInputStream in) throws IOException {
    boolean isNew = in.readBoolean();
    KeyValue read = withValue(bytes(in), in);
    Bytes key = read.key();
    long revision = number(in);
    KeyValue numbers =
        isNew
            ? KeyValue.of(key, Bytes.EMPTY, revision, revision, 1, 0)
            : KeyValue.of(key, Bytes.EMPTY, number(in), revision, number(in), number(in));
    return numbers.withValueOf(read);
  }

  /// Writes the value of a pair as `bytes`.
  public static void writeValue(KeyValue pair, DataOutputStream out) throws IOException {
    LargeValue large = pair.largeValue();
    if (large != null && out instanceof StateOutput state) {
      state.writeInt(large.length());
      state.writeLarge(large);
    } else {
      write(pair.value(), out);
    }
  }

  /// Reads the value of a key. The pair has revision 1 and version 1.
  public static KeyValue withValue(Bytes key, DataInputStream in) throws IOException {
    if (!(in instanceof StateInput state)) {
      return KeyValue.put(null, key, bytes(in), 1, 0);
    }
    int length = state.readInt();
    LargeValue large = state.readLarge(length);
    return large == null
        ? KeyValue.put(null, key, bytes(length, in), 1, 0)
        : KeyValue.put(null, key, Bytes.EMPTY, 1, 0).withValue(large);
  }

  /// Writes a number in few bytes if it is small and not negative.
  public static void writeNumber(long number, DataOutputStream out) throws IOException {
    long left = number;
    while ((left & ~0x7fL) != 0) {
      out.writeByte((int) (left & 0x7f) | 0x80);
      left >>>= 7;
    }
    out.writeByte((int) left);
  }

  public static long number(DataInputStream in) throws IOException {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int part = in.readUnsignedByte();
      number |= (part & 0x7fL) << shift;
      if (part < 0x80) {
        return number;
      }
    }
    throw new IOException("a number is too long");
  }

  /// @param all constants of the enum. The position of `constant` among them is written
  static <E> void write(E constant, E[] all, DataOutputStream out) throws IOException {
    out.writeByte(List.of(all).indexOf(constant));
  }

  static <E> E constant(DataInputStream in, E[] all) throws IOException {
    int position = in.readUnsignedByte();
    require(position < all.length);
    return all[position];
  }

  public static void require(boolean sound) throws IOException {
    if (!sound) {
      throw new IOException("its bytes are corrupt or of a later release");
    }
  }
}
