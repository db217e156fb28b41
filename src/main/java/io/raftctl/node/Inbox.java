package io.raftctl.node;

import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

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

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final ArrayDeque<Input> urgent = new ArrayDeque<>();
  private final ArrayDeque<Input> inputs = new ArrayDeque<>();
  private final long bytesMax;
  private final Executor afterArrivals;
  private long bytes;
  private boolean woken;
  private boolean closed;

  /// @param afterArrivals runs the wake-up for a command once the commands that arrived with it are
  ///   added, too. An earlier wake-up would spend a turn and a sync on the first command alone
  Inbox(long bytesMax, Executor afterArrivals) {
    this.afterArrivals = afterArrivals;
    this.bytesMax = bytesMax;
  }

  /// Adds the input if there is room. An empty queue takes an input of any size.
  boolean offer(Input input) {
    long size = size(input);
    lock.lock();
    try {
      boolean first = isUrgent(input);
      if (first ? urgent.size() == URGENT_MAX : bytes + size > bytesMax && bytes > 0) {
        return false;
      }
      if (first) {
        add(urgent, input);
      } else {
        bytes += size;
        add(inputs, input);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Adds the input even without room: for the few inputs that the node itself produces.
  void put(Input input) {
    lock.lock();
    try {
      bytes += size(input);
      add(inputs, input);
    } finally {
      lock.unlock();
    }
  }

  /// Ends the current or the next wait without an input.
  void wake() {
    lock.lock();
    try {
      woken = true;
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Ends the current wait and prevents all later ones.
  void close() {
    lock.lock();
    try {
      closed = true;
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Moves inputs to `target`, urgent ones first: at most `limit` inputs and a few megabytes. Waits
  /// up to `nanos` for the first one.
  ///
  /// @return whether [#wake] was called since the last time
  boolean drainTo(List<Input> target, int limit, long nanos) throws InterruptedException {
    lock.lock();
    try {
      long left = nanos;
      while (inputs.isEmpty() && urgent.isEmpty() && left > 0 && !closed && !woken) {
        left = arrived.awaitNanos(left);
      }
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
      boolean wasWoken = woken;
      woken = false;
      return wasWoken;
    } finally {
      lock.unlock();
    }
  }

  private void add(ArrayDeque<Input> queue, Input input) {
    queue.addLast(input);
    if (!(input instanceof Input.Propose)) {
      arrived.signal();
    } else if (queue.size() == 1) {
      afterArrivals.execute(this::signal);
    }
  }

  private void signal() {
    lock.lock();
    try {
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  private static boolean isUrgent(Input input) {
    return input instanceof Input.Received received && received.message() instanceof Message.Urgent;
  }

  private static long size(Input input) {
    return switch (input) {
      case Input.Propose proposal -> INPUT_BYTES + proposal.data().length;
      case Input.Received received -> INPUT_BYTES + size(received.message());
      case Input.Clock _ -> INPUT_BYTES;
      case Input.RoundTrips _ -> INPUT_BYTES;
      case Input.Tick _ -> INPUT_BYTES;
      case Input.Read _ -> INPUT_BYTES;
      case Input.Transfer _ -> INPUT_BYTES;
      case Input.ChangeMembers _ -> INPUT_BYTES;
      case Input.Synced _ -> INPUT_BYTES;
      case Input.Unreadable _ -> INPUT_BYTES;
      case Input.RoomLeft _ -> INPUT_BYTES;
      case Input.SnapshotsHeld _ -> INPUT_BYTES;
      case Input.ChunkStored _ -> INPUT_BYTES;
      case Input.SnapshotReceived _ -> INPUT_BYTES;
    };
  }

  private static long size(Message message) {
    if (message instanceof Message.WithChunk part) {
      return part.chunk().data().length;
    }
    if (message instanceof Message.EntriesReply reply) {
      return size(reply.entries());
    }
    return message instanceof Message.AppendEntries append ? size(append.entries()) : 0;
  }

  private static long size(List<Entry> entries) {
    return entries.stream().mapToLong(Entry::size).sum();
  }
}
