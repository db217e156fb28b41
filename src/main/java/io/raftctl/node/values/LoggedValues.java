package io.raftctl.node.values;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.Entry;
import io.raftctl.storage.values.ValuePlace;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Finds copies of lost values in log entries: in the puts that have written them, and in
/// comparisons with them.
public final class LoggedValues {
  private final Map<Bytes, List<LostValue>> wanted = new TreeMap<>();
  private final BiConsumer<LostValue, Bytes> found;

  /// @param found gets each value at most once
  public LoggedValues(Collection<LostValue> lost, BiConsumer<LostValue, Bytes> found) {
    lost.forEach(value -> wanted.computeIfAbsent(value.key(), _ -> new ArrayList<>()).add(value));
    this.found = found;
  }

  /// @return whether values are still missing
  public boolean search(Entry entry) {
    searchIn(requestOf(entry));
    return !wanted.isEmpty();
  }

  /// The store's request in an entry; null if it has none.
  public static @Nullable Request requestOf(Entry entry) {
    byte[] command =
        entry.kind() == Entry.Kind.COMMAND
            ? CommandEnvelope.decode(entry.data()).machineCommand()
            : null;
    return command == null ? null : KeyValueStore.requestOf(command);
  }

  private void searchIn(@Nullable Request request) {
    if (request instanceof Request.Put put) {
      offer(put.key(), put.value());
    } else if (request instanceof Request.Txn txn) {
      txn.compares().forEach(compare -> offer(compare.keys().start(), compare.value()));
      txn.success().forEach(this::searchIn);
      txn.failure().forEach(this::searchIn);
    }
  }

  private void offer(Bytes key, Bytes value) {
    List<LostValue> ofKey = wanted.get(key);
    if (ofKey == null) {
      return;
    }
    int checksum = ValuePlace.checksumOf(value.shared());
    for (Iterator<LostValue> all = ofKey.iterator(); all.hasNext(); ) {
      LostValue lost = all.next();
      if (lost.length() == value.length() && lost.checksum() == checksum) {
        all.remove();
        found.accept(lost, value);
      }
    }
    if (ofKey.isEmpty()) {
      wanted.remove(key);
    }
  }
}
