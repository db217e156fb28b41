package io.raftctl.node;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessFormat;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// The data of an entry of kind COMMAND: the request's id and the client's bytes.
///
/// ```
/// plain   version (1 byte, 1)  session (8)  sequence (8)  command (the rest)
/// once    version (1 byte, 2)  kind (1 byte, 1)  session (8)  sequence (8)  since (8)
///         settledBelow (8)  after (8)  command (the rest)
/// cancel  version (1 byte, 2)  kind (1 byte, 2)  session (8)  sequence (8)  since (8)
/// tokens  version (1 byte, 2)  kind (1 byte, 3)  the same numbers as in `once`  change, in the
///         format of AccessFormat
/// ```
///
/// Numbers are big-endian.
public final class CommandEnvelope {
  private static final byte PLAIN_VERSION = 1;
  private static final byte SESSION_VERSION = 2;
  private static final byte ONCE = 1;
  private static final byte CANCEL = 2;
  private static final byte TOKENS = 3;

  private static final int PLAIN_BYTES = 17;
  private static final int ONCE_BYTES = 42;

  /// The size of every cancellation.
  public static final int CANCEL_BYTES = 26;

  private CommandEnvelope() {}

  public static byte[] encode(SessionCommand command) {
    return switch (command) {
      case SessionCommand.Plain(RequestId id, byte[] bytes) ->
          named(ByteBuffer.allocate(PLAIN_BYTES + bytes.length).put(PLAIN_VERSION), id)
              .put(bytes)
              .array();
      case SessionCommand.Once(RequestHeader header, byte[] bytes) -> once(ONCE, header, bytes);
      case SessionCommand.ChangeAccess(RequestHeader header, AccessChange change) ->
          once(TOKENS, header, bytes(change));
      case SessionCommand.Cancel(RequestId id, long since) ->
          named(header(CANCEL, CANCEL_BYTES), id).putLong(since).array();
    };
  }

  private static byte[] once(byte kind, RequestHeader header, byte[] content) {
    return named(header(kind, ONCE_BYTES + content.length), header.id())
        .putLong(header.since())
        .putLong(header.settledBelow())
        .putLong(header.after())
        .put(content)
        .array();
  }

  private static byte[] bytes(AccessChange change) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      AccessFormat.write(change, new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to an array", e);
    }
    return bytes.toByteArray();
  }

  private static ByteBuffer header(byte kind, int size) {
    return ByteBuffer.allocate(size).put(SESSION_VERSION).put(kind);
  }

  private static ByteBuffer named(ByteBuffer buffer, RequestId id) {
    return buffer.putLong(id.session()).putLong(id.sequence());
  }

  /// @throws IllegalArgumentException if the bytes are no envelope of a known version
  public static SessionCommand decode(byte[] data) {
    ByteBuffer buffer = ByteBuffer.wrap(data);
    if (data.length >= PLAIN_BYTES && data[0] == PLAIN_VERSION) {
      buffer.get();
      return new SessionCommand.Plain(id(buffer), rest(buffer));
    }
    if (data.length >= CANCEL_BYTES && data[0] == SESSION_VERSION) {
      buffer.get();
      byte kind = buffer.get();
      if ((kind == ONCE || kind == TOKENS) && data.length >= ONCE_BYTES) {
        RequestHeader header =
            new RequestHeader(id(buffer), buffer.getLong(), buffer.getLong(), buffer.getLong());
        return kind == ONCE
            ? new SessionCommand.Once(header, rest(buffer))
            : new SessionCommand.ChangeAccess(header, change(rest(buffer)));
      }
      if (kind == CANCEL && data.length == CANCEL_BYTES) {
        return new SessionCommand.Cancel(id(buffer), buffer.getLong());
      }
    }
    throw new IllegalArgumentException(
        "an entry in a format that this release does not know; upgrade this node before it joins"
            + " the cluster");
  }

  private static AccessChange change(byte[] bytes) {
    try {
      return AccessFormat.readChange(new DataInputStream(new ByteArrayInputStream(bytes)));
    } catch (IOException e) {
      throw new IllegalArgumentException("a change of tokens cannot be read: " + e.getMessage(), e);
    }
  }

  /// The session in the id of the request, without a copy of the command.
  static long session(byte[] data) {
    return ByteBuffer.wrap(data).getLong(data[0] == PLAIN_VERSION ? 1 : 2);
  }

  /// Whether an entry changes tokens.
  ///
  /// @param start the beginning of its data
  public static boolean changesAccess(byte[] start) {
    return start.length >= 2 && start[0] == SESSION_VERSION && start[1] == TOKENS;
  }

  private static RequestId id(ByteBuffer buffer) {
    return new RequestId(buffer.getLong(), buffer.getLong());
  }

  private static byte[] rest(ByteBuffer buffer) {
    byte[] command = new byte[buffer.remaining()];
    buffer.get(command);
    return command;
  }
}
