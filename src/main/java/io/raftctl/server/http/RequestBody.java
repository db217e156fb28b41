package io.raftctl.server.http;

import io.netty.buffer.ByteBuf;
import io.raftctl.service.budget.Budget.Account;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of an HTTP request while it arrives, with its memory.
///
/// A body that announces its length gets all its memory at once, so that uploads do not each hold a
/// part and all fail. If there is none, it waits in the [Share#QUEUE].
final class RequestBody implements AutoCloseable {
  /// The estimated part of a body that arrives although the client is held back.
  private static final int QUEUED_BYTES = 64 << 10;

  private static final byte[] NO_BYTES = {};

  private final Account account;
  private final int bytesMax;
  private final List<Hold> holds = new ArrayList<>(1);

  /// Null unless the body waits for its memory.
  private @Nullable Hold queued;

  /// The bytes that `holds` are for.
  private int reserved;

  private byte[] bytes = NO_BYTES;
  private int length;

  RequestBody(Account account, int commandBytesMax) {
    this.account = account;
    this.bytesMax = bytesMax(commandBytesMax);
  }

  /// Enough for the largest legal command with its escapes in JSON, and some reserve.
  static int bytesMax(int commandBytesMax) {
    return 4 * commandBytesMax + (64 << 10);
  }

  /// Whether the body may have this many more bytes.
  boolean allows(long more) {
    return more <= bytesMax - length;
  }

  /// Takes the memory for the announced length, or begins to wait for it.
  ///
  /// @param granted called on any thread when a wait is over
  /// @return false if the body cannot even wait
  boolean reserve(long announced, Runnable granted) {
    if (announced <= 0) {
      return true;
    }
    reserved = (int) announced;
    Hold hold = account.take(Share.REQUESTS, announced, _ -> granted.run());
    holds.add(hold);
    if (!hold.isGranted()) {
      queued = account.tryTake(Share.QUEUE, Math.min(announced, QUEUED_BYTES));
    }
    return hold.isGranted() || queued != null;
  }

  boolean isWaiting() {
    return queued != null;
  }

  void endWait() {
    if (queued != null) {
      queued.close();
      queued = null;
    }
  }

  /// @return false if the data have no memory
  boolean add(ByteBuf data) {
    int count = data.readableBytes();
    int needed = length + count;
    if (needed > reserved) {
      int size = Math.clamp(2L * reserved, needed, bytesMax);
      Hold more = account.tryTake(Share.REQUESTS, size - reserved);
      if (more == null) {
        return false;
      }
      holds.add(more);
      reserved = size;
    }
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, isWaiting() ? needed : reserved);
    }
    data.readBytes(bytes, length, count);
    length = needed;
    return true;
  }

  /// The whole body. Its memory stays taken until [#close].
  byte[] takeBytes() {
    byte[] whole = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    bytes = NO_BYTES;
    return whole;
  }

  @Override
  public void close() {
    endWait();
    holds.forEach(Hold::close);
    holds.clear();
    bytes = NO_BYTES;
  }
}
