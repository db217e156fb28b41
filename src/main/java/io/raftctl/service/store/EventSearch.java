package io.raftctl.service.store;

import io.raftctl.service.RequestException;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/// Finds the events of a block that is corrupt at a peer, in this node's history.
public final class EventSearch {
  /// An answer with so many bytes gets no more events.
  private static final int BYTES_MAX = 1 << 20;

  /// @param events the next ones, as in [BlockCopy]; empty if this node has none
  /// @param hasCompacted whether that is because it has compacted them
  public record Found(Bytes events, boolean hasCompacted) {}

  private EventSearch() {}

  /// It waits for the disk.
  static Found find(KeySpace keys, BlockCopy.Wanted wanted) {
    if (wanted.from() < 1
        || wanted.skipped() < 0
        || wanted.valueBytesMax() > LargeValue.SMALL_BYTES_MAX) {
      throw RequestException.invalid(
          "ask for events from revision 1 on, with values of at most %d bytes"
              .formatted(LargeValue.SMALL_BYTES_MAX));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      if (keys.revision() >= wanted.last()) {
        write(keys, wanted, new DataOutputStream(bytes));
      }
      return new Found(Bytes.wrap(bytes.toByteArray()), false);
    } catch (StoreException compacted) {
      return new Found(Bytes.EMPTY, true);
    } catch (IOException e) {
      throw new AssertionError("an array takes all bytes", e);
    }
  }

  private static void write(KeySpace keys, BlockCopy.Wanted wanted, DataOutputStream out)
      throws StoreException, IOException {
    int skipped = 0;
    for (long next = wanted.from(); next <= wanted.last(); ) {
      List<KeyChange> events = keys.events(next);
      for (KeyChange event : events) {
        if (event.revision() > wanted.last() || out.size() >= BYTES_MAX) {
          return;
        }
        if (skipped++ >= wanted.skipped()) {
          BlockCopy.write(event, wanted.valueBytesMax(), out);
        }
      }
      next = events.isEmpty() ? Long.MAX_VALUE : events.getLast().revision() + 1;
    }
  }
}
