package io.raftctl.service.store;

import io.raftctl.api.ErrorCode;
import io.raftctl.node.Node;
import io.raftctl.node.values.LoggedValues;
import io.raftctl.node.values.LostValue;
import io.raftctl.node.values.ValueStore;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds values that a peer has lost: in this node's state, whether that is current or not, and in
/// its log.
public final class ValueSearch {
  /// The limits of one request. Its first value may have any length.
  static final int VALUES_MAX = 4096;

  static final long BYTES_MAX = 1 << 20;

  /// @param copies one for each wanted value; empty if this node has none
  /// @param hasCompacted whether a value is missing because this node has compacted it
  public record Found(List<Bytes> copies, boolean hasCompacted) {}

  private final Node node;
  private final KeyValueStore store;

  ValueSearch(Node node, KeyValueStore store) {
    this.node = node;
    this.store = store;
  }

  /// It waits for the disk.
  Found find(List<LostValue> wanted) {
    ValueStore values = node.values();
    if (values == null) {
      throw new RequestException(ErrorCode.UNAVAILABLE, "the node is starting", "try again");
    }
    if (wanted.size() > VALUES_MAX
        || wanted.stream().skip(1).mapToLong(LostValue::length).sum() > BYTES_MAX
        || wanted.stream()
            .anyMatch(it -> it.length() <= values.options().blocks().layout().shortBytesMax())) {
      throw RequestException.invalid(
          "ask only for values of value files, and for at most %d with %d bytes"
              .formatted(VALUES_MAX, BYTES_MAX));
    }
    KeySpace keys = (KeySpace) store.state();
    Map<LostValue, Bytes> copies = new LinkedHashMap<>();
    wanted.forEach(value -> read(keys, value).ifPresent(copy -> copies.put(value, copy)));
    List<LostValue> missing = wanted.stream().filter(it -> !copies.containsKey(it)).toList();
    if (!missing.isEmpty()) {
      node.scanLog(new LoggedValues(missing, copies::put)::search);
    }
    return new Found(
        wanted.stream().map(it -> copies.getOrDefault(it, Bytes.EMPTY)).toList(),
        missing.stream().anyMatch(it -> !copies.containsKey(it) && isCompacted(keys, it)));
  }

  private static Optional<Bytes> read(KeySpace keys, LostValue wanted) {
    try {
      return Optional.ofNullable(keys.writtenAt(wanted.key(), wanted.revision()))
          .map(KeyValue::value)
          .filter(wanted::matches);
    } catch (UnreadableValueException e) {
      return Optional.empty();
    }
  }

  private static boolean isCompacted(KeySpace keys, LostValue wanted) {
    try {
      return keys.revision() >= wanted.revision()
          && keys.writtenAt(wanted.key(), wanted.revision()) == null;
    } catch (UnreadableValueException e) {
      return false;
    }
  }
}
