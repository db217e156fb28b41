package io.raftctl.server.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.raftctl.statemachine.LargeValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// A message of protobuf whose length is known, and whose bytes are produced while they are sent.
///
/// The bytes of a message are those of its fields, one after the other and in any order. So a
/// message can be put together from parts, and a list can make each element when it is needed.
public final class LazyMessage {
  /// A message up to this size is encoded in one step.
  private static final int WHOLE_BYTES_MAX = 8 << 10;

  private final long length;
  private final Iterable<LazyMessage> parts;

  /// The bytes before those of the parts.
  private final @Nullable Supplier<ByteBuffer> head;

  /// Whether producing the bytes may wait for the disk.
  private final boolean readsDisk;

  /// The value whose pieces are the parts, or null. It can be read in their place.
  private final @Nullable LargeValue large;

  private LazyMessage(
      long length, @Nullable Supplier<ByteBuffer> head, Iterable<LazyMessage> parts) {
    this(length, head, parts, false);
  }

  private LazyMessage(
      long length,
      @Nullable Supplier<ByteBuffer> head,
      Iterable<LazyMessage> parts,
      boolean readsDisk) {
    this.readsDisk = readsDisk;
    this.length = length;
    this.head = head;
    this.parts = parts;
    this.large = null;
  }

  private LazyMessage(LargeValue large) {
    this.readsDisk = true;
    this.length = large.length();
    this.head = null;
    this.parts = () -> piecesOf(large);
    this.large = large;
  }

  /// @param reply a message or a [MessageView]. For a view, this takes time for each element
  static LazyMessage ofReply(Object reply) {
    if (reply instanceof LargeValue value) {
      return new LazyMessage(value);
    }
    if (!(reply instanceof MessageView view)) {
      return of((Message) reply);
    }
    LazyMessage all = of(view.rest());
    for (Map.Entry<Integer, List<?>> field : view.lateFields().entrySet()) {
      all = all.and(repeated(field.getKey(), field.getValue(), LazyMessage::ofReply));
    }
    return all;
  }

  private static Iterator<LazyMessage> piecesOf(LargeValue value) {
    InputStream content = value.open();
    return IntStream.iterate(value.length(), left -> left > 0, left -> left - WHOLE_BYTES_MAX)
        .mapToObj(left -> ofNext(content, Math.min(left, WHOLE_BYTES_MAX)))
        .iterator();
  }

  private static LazyMessage ofNext(InputStream content, int length) {
    try {
      return ofBytes(UnsafeByteOperations.unsafeWrap(content.readNBytes(length)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The content of a field of the type `string`.
  ///
  /// @param length the number of bytes of all pieces in UTF-8
  public static LazyMessage ofText(Iterable<String> pieces, long length) {
    return new LazyMessage(
        length,
        null,
        () ->
            StreamSupport.stream(pieces.spliterator(), false)
                .map(piece -> ofBytes(ByteString.copyFromUtf8(piece)))
                .iterator(),
        true);
  }

  /// The same bytes as those of this message. Its long values are never copied as a whole.
  public static LazyMessage of(Message message) {
    if (message.getSerializedSize() <= WHOLE_BYTES_MAX) {
      return whole(message);
    }
    Iterable<LazyMessage> fields = () -> fieldsOf(message).iterator();
    return new LazyMessage(message.getSerializedSize(), null, fields);
  }

  private static LazyMessage whole(MessageLite message) {
    Supplier<ByteBuffer> bytes = () -> ByteBuffer.wrap(message.toByteArray());
    return new LazyMessage(message.getSerializedSize(), bytes, List.of());
  }

  private static List<LazyMessage> fieldsOf(Message message) {
    List<LazyMessage> fields = new ArrayList<>();
    message.getAllFields().forEach((field, value) -> fields.add(fieldOf(message, field, value)));
    fields.add(whole(message.getUnknownFields()));
    return fields;
  }

  private static LazyMessage fieldOf(Message message, FieldDescriptor field, Object value) {
    List<?> values = field.isRepeated() ? (List<?>) value : List.of(value);
    return switch (field.getType()) {
      case MESSAGE -> repeated(field.getNumber(), values, inner -> of((Message) inner));
      case BYTES -> repeated(field.getNumber(), values, bytes -> ofBytes((ByteString) bytes));
      default -> whole(message.newBuilderForType().setField(field, value).buildPartial());
    };
  }

  private static LazyMessage ofBytes(ByteString bytes) {
    return new LazyMessage(bytes.size(), bytes::asReadOnlyByteBuffer, List.of());
  }

  /// The message that has the fields of this one and of the other one.
  public LazyMessage and(LazyMessage other) {
    return new LazyMessage(
        length + other.length, null, List.of(this, other), readsDisk || other.readsDisk);
  }

  /// The message that has this one as its only field.
  public LazyMessage asField(int number) {
    int headBytes = headBytes(number, length);
    return new LazyMessage(
        headBytes + length, () -> encodeField(number, length, null), List.of(this), readsDisk);
  }

  private static int headBytes(int number, long length) {
    return CodedOutputStream.computeTagSize(number)
        + CodedOutputStream.computeUInt64SizeNoTag(length);
  }

  /// @param content null for only the tag and the length
  private static ByteBuffer encodeField(int number, long length, @Nullable ShortMessage content) {
    byte[] bytes = new byte[headBytes(number, length) + (content == null ? 0 : (int) length)];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt64NoTag(length);
      if (content != null) {
        content.writeTo(out);
      }
    } catch (IOException e) {
      throw new AssertionError("the array has the computed size", e);
    }
    return ByteBuffer.wrap(bytes);
  }

  /// The message with one repeated field.
  ///
  /// @param values must not change
  /// @param element called twice for each value: now for the length, and later for the bytes
  private static <T> LazyMessage repeated(
      int number, List<T> values, Function<? super T, LazyMessage> element) {
    Function<T, LazyMessage> field =
        value ->
            value instanceof ShortMessage message
                ? ofShort(number, message)
                : element.apply(value).asField(number);
    if (values.size() == 1) {
      return field.apply(values.getFirst());
    }
    long length = 0;
    boolean readsDisk = false;
    for (T value : values) {
      LazyMessage one = field.apply(value);
      length += one.length;
      readsDisk |= one.readsDisk;
    }
    return new LazyMessage(length, null, MessageView.mapped(values, field), readsDisk);
  }

  /// The message that has a short one as its only field.
  private static LazyMessage ofShort(int number, ShortMessage message) {
    int length = message.length();
    return new LazyMessage(
        headBytes(number, length) + length,
        () -> encodeField(number, length, message),
        List.of(),
        message.readsDisk());
  }

  /// Whether the thread that serves the sockets must leave the [#reader] to another one.
  boolean readsDisk() {
    return readsDisk;
  }

  public long length() {
    return length;
  }

  /// @param message a message of protobuf, or a lazy one
  static long lengthOf(Object message) {
    return message instanceof LazyMessage lazy
        ? lazy.length
        : ((Message) message).getSerializedSize();
  }

  /// The bytes for gRPC, which keeps all of them until they are sent.
  InputStream stream() {
    ByteBuf all = Unpooled.wrappedBuffer(new byte[Math.toIntExact(length)]).clear();
    reader().fill(all);
    return new ByteBufInputStream(all);
  }

  /// Produces the bytes once.
  Reader reader() {
    return new Reader(this);
  }

  /// A position in the bytes of a message.
  static final class Reader {
    private final Deque<Iterator<LazyMessage>> open = new ArrayDeque<>();
    private ByteBuffer current = ByteBuffer.allocate(0);

    private Reader(LazyMessage message) {
      open.push(List.of(message).iterator());
    }

    /// Fills the buffer. The message must have that many bytes left.
    void fill(ByteBuf target) {
      while (target.isWritable()) {
        if (current.hasRemaining()) {
          int end = current.limit();
          current.limit(current.position() + Math.min(current.remaining(), target.writableBytes()));
          target.writeBytes(current);
          current.limit(end);
        } else if (open.element().hasNext()) {
          begin(open.element().next(), target);
        } else {
          open.pop();
        }
      }
    }

    /// A large value that fits goes from its file into the buffer, without a copy in the heap.
    private void begin(LazyMessage next, ByteBuf target) {
      if (next.large != null && next.length <= target.writableBytes()) {
        int length = next.large.length();
        next.large.readInto(target.internalNioBuffer(target.writerIndex(), length));
        target.writerIndex(target.writerIndex() + length);
      } else {
        current = next.head == null ? current : next.head.get();
        open.push(next.parts.iterator());
      }
    }
  }
}
