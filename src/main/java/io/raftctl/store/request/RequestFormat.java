package io.raftctl.store.request;

import static io.raftctl.store.request.FieldFormat.require;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A request as a command of the log. [FieldFormat] has the common parts.
///
/// ```
/// command      0 (1 byte)  version (1 byte, 1)  request
/// request      kind (1 byte)  fields:
/// 1 range      keys  revision (8)  limit (8)  target (1)  direction (1)  flags (1)
///              modRevisions (8, 8)  createRevisions (8, 8)
/// 2 put        key (bytes)  value (bytes)  lease (8)  flags (1)
/// 3 delete     keys  flags (1)
/// 4 txn        compares (list)  success (list of requests)  failure (list of requests)
/// 5 compact    revision (8)
/// 6 grant      id (8)  ttlSeconds (8)
/// 7 revoke     id (8)
/// 8 times      leases (list of lease (8) and seconds (8))
/// 9 settings   historyBytes (8)  isAtQuota (1)
/// 10 alarm     member (8)  isRaised (1)
/// keys         start (bytes)  end (bytes)
/// compare      keys  target (1)  relation (1)  number (8)  value (bytes)
/// flags        bits in the order of the record's fields, the lowest first
/// ```
///
/// No text command begins with a zero byte.
public final class RequestFormat {
  private static final byte VERSION = 1;

  static final byte RANGE = 1;
  static final byte PUT = 2;
  static final byte DELETE = 3;
  static final byte TXN = 4;
  static final byte COMPACT = 5;
  static final byte GRANT = 6;
  static final byte REVOKE = 7;
  static final byte TIMES = 8;
  static final byte SETTINGS = 9;
  private static final byte ALARM = 10;

  /// The position of the first byte of the key in a put.
  private static final int PUT_KEY_AT = 7;

  /// The deepest nesting of transactions. Each level needs some stack of the applying thread.
  static final int DEPTH_MAX = 128;

  private RequestFormat() {}

  /// Whether these bytes are a request in this format, rather than a command in text form.
  public static boolean isRequest(byte[] command) {
    return command.length > 0 && command[0] == 0;
  }

  public static byte[] encode(Request request) {
    int expected = request instanceof Request.Put it ? it.key().length() + it.value().length() : 0;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(expected + 32);
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(0);
      out.writeByte(VERSION);
      write(request, out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to an array", e);
    }
    return bytes.toByteArray();
  }

  private static void write(Request request, DataOutputStream out) throws IOException {
    switch (request) {
      case Request.Range range -> write(range, out);
      case Request.Put put -> {
        out.writeByte(PUT);
        FieldFormat.write(put.key(), out);
        FieldFormat.write(put.value(), out);
        out.writeLong(put.lease());
        out.writeByte(flags(put.previous(), put.ignoreValue(), put.ignoreLease()));
      }
      case Request.DeleteRange delete -> {
        out.writeByte(DELETE);
        write(delete.keys(), out);
        out.writeByte(flags(delete.previous()));
      }
      case Request.Txn txn -> {
        out.writeByte(TXN);
        FieldFormat.write(txn.compares(), out, RequestFormat::write);
        FieldFormat.write(txn.success(), out, RequestFormat::write);
        FieldFormat.write(txn.failure(), out, RequestFormat::write);
      }
      case Request.Compact(long revision) -> {
        out.writeByte(COMPACT);
        out.writeLong(revision);
      }
      case Request.LeaseGrant grant -> {
        out.writeByte(GRANT);
        out.writeLong(grant.id());
        out.writeLong(grant.ttlSeconds());
      }
      case Request.LeaseRevoke(long id) -> {
        out.writeByte(REVOKE);
        out.writeLong(id);
      }
      case Request.LeaseTimes times -> {
        out.writeByte(TIMES);
        FieldFormat.write(times.leases(), out, RequestFormat::write);
      }
      case Request.Alarm(long member, boolean isRaised) -> {
        out.writeByte(ALARM);
        out.writeLong(member);
        out.writeBoolean(isRaised);
      }
      case Request.Settings(long historyBytes, boolean isAtQuota) -> {
        out.writeByte(SETTINGS);
        out.writeLong(historyBytes);
        out.writeBoolean(isAtQuota);
      }
    }
  }

  private static void write(Request.Range range, DataOutputStream out) throws IOException {
    out.writeByte(RANGE);
    write(range.keys(), out);
    out.writeLong(range.revision());
    out.writeLong(range.limit());
    FieldFormat.write(range.sort().target(), Request.Target.values(), out);
    FieldFormat.write(range.sort().direction(), Request.Direction.values(), out);
    out.writeByte(flags(range.keysOnly(), range.countOnly()));
    write(range.modRevisions(), out);
    write(range.createRevisions(), out);
  }

  private static void write(Request.RemainingTime time, DataOutputStream out) throws IOException {
    out.writeLong(time.lease());
    out.writeLong(time.seconds());
  }

  private static void write(KeyRange keys, DataOutputStream out) throws IOException {
    FieldFormat.write(keys.start(), out);
    FieldFormat.write(keys.end(), out);
  }

  private static void write(Request.Bounds bounds, DataOutputStream out) throws IOException {
    out.writeLong(bounds.min());
    out.writeLong(bounds.max());
  }

  private static void write(Request.Compare compare, DataOutputStream out) throws IOException {
    write(compare.keys(), out);
    FieldFormat.write(compare.target(), Request.Target.values(), out);
    FieldFormat.write(compare.relation(), Request.Relation.values(), out);
    out.writeLong(compare.number());
    FieldFormat.write(compare.value(), out);
  }

  private static int flags(boolean... set) {
    int flags = 0;
    for (int bit = 0; bit < set.length; bit++) {
      flags |= set[bit] ? 1 << bit : 0;
    }
    return flags;
  }

  /// Whether a request is accepted when memory is short: it deletes keys or history, it records the
  /// times of leases or settings, or it is a transaction without puts.
  public static boolean frees(byte[] command) {
    return switch (kind(command)) {
      case DELETE, COMPACT, REVOKE, TIMES, SETTINGS, ALARM -> true;
      case TXN -> {
        try {
          yield decode(command) instanceof Request.Txn txn && !txn.puts();
        } catch (IOException e) {
          yield false;
        }
      }
      default -> false;
    };
  }

  /// Whether a request may be done in steps ([io.raftctl.store.keyspace.LongDeletion]). The first
  /// bytes show this.
  public static boolean mayNeedSteps(byte[] command) {
    return kind(command) == DELETE || kind(command) == REVOKE;
  }

  /// Whether a request is a put that does not return the previous value. Its last byte shows this.
  public static boolean isBlindPut(byte[] command) {
    return kind(command) == PUT && !isSet(command[command.length - 1], 0);
  }

  /// The key of a put, without decoding the rest; null for any other command.
  public static @Nullable Bytes keyOfPut(byte[] command) {
    if (kind(command) != PUT || command.length < PUT_KEY_AT) {
      return null;
    }
    int length = ByteBuffer.wrap(command).getInt(PUT_KEY_AT - Integer.BYTES);
    return length < 0 || length > command.length - PUT_KEY_AT
        ? null
        : Bytes.wrap(Arrays.copyOfRange(command, PUT_KEY_AT, PUT_KEY_AT + length));
  }

  public static boolean isCompaction(byte[] command) {
    return kind(command) == COMPACT;
  }

  private static byte kind(byte[] command) {
    return command.length > 2 ? command[2] : 0;
  }

  /// @throws IOException if the bytes are no request of a known version
  public static Request decode(byte[] command) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(command));
    require(in.readByte() == 0 && in.readByte() == VERSION);
    Request request = request(in, 0);
    require(in.read() < 0);
    return request;
  }

  /// Reads the first bytes of a longer request. Its last key or value may be incomplete, and all
  /// later fields and operations are missing.
  public static Request decodeStart(byte[] start) throws IOException {
    DataInputStream in = new FieldFormat.Start(start);
    require(in.readByte() == 0 && in.readByte() == VERSION);
    return request(in, 0);
  }

  private static Request request(DataInputStream in, int depth) throws IOException {
    byte kind = in.readByte();
    return switch (kind) {
      case RANGE -> range(in);
      case PUT -> {
        Bytes key = FieldFormat.bytes(in);
        Bytes value = FieldFormat.bytes(in);
        if (FieldFormat.endsWithin(Long.BYTES + 1, in)) {
          yield Request.Put.of(key, value);
        }
        long lease = in.readLong();
        int flags = flags(in, 3);
        yield new Request.Put(key, value, lease, isSet(flags, 0), isSet(flags, 1), isSet(flags, 2));
      }
      case DELETE ->
          new Request.DeleteRange(
              keys(in), !FieldFormat.endsWithin(1, in) && isSet(flags(in, 1), 0));
      case TXN -> {
        require(depth < DEPTH_MAX);
        yield new Request.Txn(
            FieldFormat.list(in, RequestFormat::compare),
            FieldFormat.list(in, it -> operation(it, depth + 1)),
            FieldFormat.list(in, it -> operation(it, depth + 1)));
      }
      case COMPACT -> new Request.Compact(in.readLong());
      case GRANT -> new Request.LeaseGrant(in.readLong(), in.readLong());
      case REVOKE -> new Request.LeaseRevoke(in.readLong());
      case TIMES ->
          new Request.LeaseTimes(
              FieldFormat.list(in, it -> new Request.RemainingTime(it.readLong(), it.readLong())));
      case ALARM -> new Request.Alarm(in.readLong(), in.readBoolean());
      case SETTINGS -> new Request.Settings(in.readLong(), in.readBoolean());
      default -> throw new IOException("it has the unknown kind " + kind);
    };
  }

  private static Request.Operation operation(DataInputStream in, int depth) throws IOException {
    if (request(in, depth) instanceof Request.Operation operation) {
      return operation;
    }
    throw new IOException("a transaction contains a request that must stand alone");
  }

  private static Request.Range range(DataInputStream in) throws IOException {
    KeyRange keys = keys(in);
    long revision = in.readLong();
    long limit = in.readLong();
    Request.Target target = FieldFormat.constant(in, Request.Target.values());
    require(target != Request.Target.LEASE);
    Request.Direction direction = FieldFormat.constant(in, Request.Direction.values());
    int flags = flags(in, 2);
    return new Request.Range(
        keys,
        revision,
        limit,
        new Request.Sort(target, direction),
        isSet(flags, 0),
        isSet(flags, 1),
        new Request.Bounds(in.readLong(), in.readLong()),
        new Request.Bounds(in.readLong(), in.readLong()));
  }

  private static KeyRange keys(DataInputStream in) throws IOException {
    return new KeyRange(FieldFormat.bytes(in), FieldFormat.bytes(in));
  }

  private static Request.Compare compare(DataInputStream in) throws IOException {
    KeyRange keys = keys(in);
    Request.Target target = FieldFormat.constant(in, Request.Target.values());
    require(target != Request.Target.KEY);
    Request.Relation relation = FieldFormat.constant(in, Request.Relation.values());
    return new Request.Compare(keys, target, relation, in.readLong(), FieldFormat.bytes(in));
  }

  private static int flags(DataInputStream in, int known) throws IOException {
    int flags = in.readUnsignedByte();
    require(flags < 1 << known);
    return flags;
  }

  private static boolean isSet(int flags, int bit) {
    return (flags & 1 << bit) != 0;
  }
}
