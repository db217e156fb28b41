package io.raftctl.server.connection;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.FrameWriter;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// One call of a client with its memory, from its headers until its stream is closed.
///
/// A call takes its memory when its headers arrive, and a message when its length arrives. If there
/// is none, the call ends with a status that clients retry. It cannot wait, because the client
/// sends on, and to stop reading would also stop the calls that can return memory.
final class GrpcCall {
  /// The estimated memory of a call without its messages, and that of one that stays open.
  private static final int CALL_BYTES = 2 << 10;

  private static final int STREAM_BYTES = 4 << 10;

  /// The estimated memory of a message that waits for the service, without its content.
  private static final int MESSAGE_BYTES = 64;

  private static final int PROBE_BYTES_MAX = 1024;

  private static final String BUSY = "the node has no memory left for this request; try again";

  private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription(BUSY);

  /// For a stream that has begun. Clients resume it only after this status.
  private static final Status INTERRUPTED = Status.UNAVAILABLE.withDescription(BUSY);

  private static final Status NO_PLACE =
      Status.RESOURCE_EXHAUSTED.withDescription("the node has too many connections; try again");

  private final GrpcCalls calls;
  final Connection connection;
  final ReplyFrames frames;
  final ChannelHandlerContext ctx;
  final Http2Stream stream;

  final RequestMemory memory;

  /// Whether the call may stay open for long.
  private final boolean lasts;

  final boolean isProbe;
  final boolean isPassedOn;

  @Nullable CallReplies<?, ?> replies;

  private @Nullable Hold hold;

  /// The memory of the messages that have begun to arrive, and that are still in use.
  private final Queue<Hold> messages = new ArrayDeque<>(1);

  /// The bytes of the next prefix that have arrived, and their number.
  private long prefix;

  private int prefixBytes;

  /// The bytes of the current message that have not arrived.
  private long missing;

  /// Whether the client has begun to send something, and has not finished.
  private boolean isReceiving;

  private int receivedSecond;
  private boolean isCompressed;
  private boolean hasDelivered;

  /// Null if gRPC serves the call. The first data decide that.
  @Nullable DirectCall<?> direct;

  GrpcCall(
      GrpcCalls calls,
      ReplyFrames frames,
      Http2Stream stream,
      boolean lasts,
      boolean isProbe,
      boolean isPassedOn) {
    this.calls = calls;
    this.connection = calls.connection;
    this.frames = frames;
    this.ctx = frames.ctx;
    this.stream = stream;

    this.memory = new RequestMemory(connection.account());
    this.lasts = lasts;
    this.isProbe = isProbe;
    this.isPassedOn = isPassedOn;
    this.receivedSecond = connection.second();
  }

  /// @return null, or the reason for a refusal
  @Nullable Status admit(Http2Headers headers, boolean isLast) {
    isReceiving = !isLast && !lasts;
    if (isProbe) {
      return null;
    }
    if (!connection.findPlace() && lasts) {
      return NO_PLACE;
    }
    long bytes = lasts ? STREAM_BYTES : CALL_BYTES;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      bytes += header.getValue().length();
    }
    hold = memory.account().tryTake(lasts ? Share.STREAMS : Share.REQUESTS, bytes);
    return hold == null ? NO_MEMORY : null;
  }

  /// Takes the memory for the messages that begin in this data; false if there is none.
  boolean receive(ByteBuf data, boolean isLast) {
    int at = data.readerIndex();
    while (at < data.writerIndex()) {
      if (missing > 0) {
        int count = (int) Math.min(missing, data.writerIndex() - at);
        missing -= count;
        at += count;
      } else {
        prefix = prefix << 8 | data.getUnsignedByte(at++);
        if (++prefixBytes == FrameWriter.PREFIX_BYTES && !beginMessage()) {
          return false;
        }
      }
    }
    receivedSecond = connection.second();
    isReceiving = !isLast && (!lasts || missing > 0);
    return true;
  }

  private boolean beginMessage() {
    missing = prefix & 0xffff_ffffL;
    isCompressed |= (prefix >> 32 & 0xff) != 0;
    prefixBytes = 0;
    if (isProbe && !hasDelivered && missing <= PROBE_BYTES_MAX) {
      return true;
    }
    // gRPC refuses a message that is too large, and says so.
    return missing > Channels.INBOUND_BYTES_MAX || take(MESSAGE_BYTES + missing);
  }

  private boolean take(long bytes) {
    Hold taken = memory.account().tryTake(Share.REQUESTS, bytes);
    return taken != null && messages.add(taken);
  }

  /// The status for a message that gets no memory.
  Status lackOfMemory() {
    return hasDelivered ? INTERRUPTED : NO_MEMORY;
  }

  /// The service has got the next message. A short call keeps its memory until the end, because the
  /// request is still in use. Services of streams limit their requests in progress.
  ///
  /// @return false if the call has ended, because its message has no memory after decompression
  boolean delivered(Object message) {
    hasDelivered = true;
    if (lasts && !messages.isEmpty()) {
      messages.remove().close();
    } else if (isCompressed && message instanceof Message it && !take(it.getSerializedSize())) {
      ctx.executor().execute(() -> end(NO_MEMORY));
      return false;
    }
    return true;
  }

  boolean hasStalled() {
    boolean isLate = connection.second() - receivedSecond >= Connections.STALL_SECONDS_MAX;
    return (isReceiving && (isLate || connection.isInTheWay(receivedSecond)))
        || (replies != null && replies.hasStalled());
  }

  void end(Status status) {
    calls.end(this, status);
  }

  void release() {
    memory.close();
    if (hold != null) {
      hold.close();
    }
    messages.forEach(Hold::close);
    messages.clear();
    if (replies != null) {
      replies.release();
    }
    if (direct != null) {
      direct.release();
    }
  }
}
