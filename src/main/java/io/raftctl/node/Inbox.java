package io.raftctl.node;

import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import java.util.ArrayDeque;
import java.util.List;

/// Inputs that wait for the loop's next turn. The queue is bounded by bytes: an input that does not
/// fit is refused, so that a flood cannot fill the heap.
///
/// Heartbeats and votes have a queue of their own, also bounded, which is emptied first. So a
/// leader keeps its role, and a new one can be elected, however much else waits. Nothing relies on
/// the order of messages.
final class Inbox {
  /// The memory that an input takes in addition to its data.
  private static final long INPUT_BYTES = 64;

  /// The limit for heartbeats and votes. It holds several seconds of them from all peers, and is
  /// below the limit of a turn, so that other inputs are handled too.
  private static final int URGENT_MAX = 1024;

  /// After this many bytes of other inputs, a turn takes no more of them. Writing and sending them
  /// delays the next heartbeat.
  private static final long TURN_BYTES_MAX = 4 << 20;

  /// A turn with more bytes of inputs is worth a switch to another thread.
  static final long SHORT_TURN_BYTES_MAX = 64 << 10;

  private final ArrayDeque<Input> urgent = new ArrayDeque<>();
  private final ArrayDeque<Input> inputs = new ArrayDeque<>();
  private final long bytesMax;
  private final Runnable arrived;
  private long bytes;

  /// @param arrived called after each input that was added
  Inbox(long bytesMax, Runnable arrived) {
    this.arrived = arrived;
    this.bytesMax = bytesMax;
  }

  /// Adds the input if there is room. An empty queue takes an input of any size.
  boolean offer(Input input) {
    long size = size(input);
    synchronized (this) {
      boolean first = isUrgent(input);
      if (first ? urgent.size() == URGENT_MAX : bytes + size > bytesMax && bytes > 0) {
        return false;
      }
      bytes += first ? 0 : size;
      (first ? urgent : inputs).addLast(input);
    }
    arrived.run();
    return true;
  }

  /// Adds the input even without room: for the few inputs that the node itself produces.
  void put(Input input) {
    synchronized (this) {
      bytes += size(input);
      inputs.addLast(input);
    }
    arrived.run();
  }

  /// Whether the inputs are few enough for a short turn.
  synchronized boolean isShort() {
    return bytes <= SHORT_TURN_BYTES_MAX;
  }

  /// Moves the inputs of a short turn to `target`. It stops before one that may need the disk.
  ///
  /// @return whether inputs are left
  synchronized boolean drainShortTo(List<Input> target) {
    target.addAll(urgent);
    urgent.clear();
    long room = SHORT_TURN_BYTES_MAX;
    while (!inputs.isEmpty() && isRoutine(inputs.getFirst()) && size(inputs.getFirst()) <= room) {
      Input input = inputs.removeFirst();
      bytes -= size(input);
      room -= size(input);
      target.add(input);
    }
    return !inputs.isEmpty();
  }

  /// Whether the input is one of a healthy cluster's steady work.
  private static boolean isRoutine(Input input) {
    if (!(input instanceof Input.Received(Message message, _, _, _))) {
      return input instanceof Input.Propose
          || input instanceof Input.Read
          || input instanceof Input.Synced;
    }
    return message instanceof Message.AppendEntries
        || message instanceof Message.AppendAccepted
        || message instanceof Message.RequestReadIndex
        || message instanceof Message.ReadIndexReply;
  }

  /// Moves inputs to `target`, urgent ones first: at most `limit` inputs and a few megabytes.
  ///
  /// @return whether inputs are left
  synchronized boolean drainTo(List<Input> target, int limit) {
    int taken = 0;
    for (; taken < limit && !urgent.isEmpty(); taken++) {
      target.add(urgent.removeFirst());
    }
    long before = bytes;
    for (; taken < limit && before - bytes < TURN_BYTES_MAX && !inputs.isEmpty(); taken++) {
      Input input = inputs.removeFirst();
      bytes -= size(input);
      target.add(input);
    }
    return !urgent.isEmpty() || !inputs.isEmpty();
  }

  private static boolean isUrgent(Input input) {
    return input instanceof Input.Received received && received.message() instanceof Message.Urgent;
  }

  private static long size(Input input) {
    return switch (input) {
      case Input.Propose proposal -> INPUT_BYTES + proposal.data().length;
      case Input.Received received -> INPUT_BYTES + size(received.message());
      default -> INPUT_BYTES;
    };
  }

  private static long size(Message message) {
    if (message instanceof Message.WithChunk part) {
      return part.chunk().length();
    }
    if (message instanceof Message.EntriesReply reply) {
      return Entry.size(reply.entries());
    }
    return message instanceof Message.AppendEntries append ? Entry.size(append.entries()) : 0;
  }
}
