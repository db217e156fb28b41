package io.raftctl.cli.submit;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.CommandText;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the exact bytes of a reply. The store's replies are text, with U+FFFD in place of bytes
/// that are not UTF-8. So the keys of such a reply are read again, and compared with it.
public final class ExactReply {
  /// The character that stands for bytes that are not UTF-8.
  public static final char REPLACEMENT = '\ufffd';

  private ExactReply() {}

  /// Whether a reply may lack the exact bytes of a key or a value.
  public static boolean isNeededFor(String reply) {
    return reply.indexOf(REPLACEMENT) >= 0;
  }

  /// Only commands that have changed nothing have such a reply.
  ///
  /// @throws ClusterException if the keys have changed since the command, or cannot be read
  static Bytes of(byte[] command, String reply, ClusterClient cluster) {
    Request request = isNeededFor(reply) ? KeyValueStore.requestOf(command) : null;
    StoreClient store = new StoreClient(cluster);
    if (request == null || !store.exists()) {
      return Bytes.of(reply);
    }
    Bytes exact =
        switch (request) {
          case Request.Range get when get.keys().equals(KeyRange.key(get.keys().start())) ->
              value(get.keys().start(), reply, store);
          case Request.Range list -> keys(list.keys(), reply, store);
          case Request.Txn cas -> value(cas.compares().getFirst().keys().start(), reply, store);
          default -> Bytes.of(reply); // It is the sentence of a failed `incr`.
        };
    if (exact == null) {
      throw ClusterException.unavailable(
          "the reply has bytes that are not text, and they have changed since",
          "read them with 'raftctl get'");
    }
    return exact;
  }

  private static @Nullable Bytes value(Bytes key, String reply, StoreClient store) {
    Bytes value = store.value(key, false);
    return value != null && value.text().equals(reply) ? value : null;
  }

  private static @Nullable Bytes keys(KeyRange range, String reply, StoreClient store) {
    List<Bytes> keys = Objects.requireNonNullElse(store.keys(range, false), List.of());
    List<String> altered =
        keys.stream().map(key -> CommandText.quote(key.text())).sorted().toList();
    return altered.equals(reply.lines().sorted().toList())
        ? Bytes.of(keys.stream().map(CommandText::quote).collect(Collectors.joining("\n")))
        : null;
  }

  /// Prints text as a line, and other bytes exactly as they are, so that they can go into a file. A
  /// terminal gets those as escapes.
  ///
  /// @return whether it has ended the line
  public static boolean print(Bytes value, Report report) {
    String text = value.exactText();
    if (text == null && !report.console().printsToTerminal()) {
      report.console().out().writeBytes(value.toArray());
      return false;
    }
    report.line(text == null ? CommandText.quote(value) : text);
    return true;
  }
}
