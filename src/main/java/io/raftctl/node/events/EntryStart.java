package io.raftctl.node.events;

import io.raftctl.raft.Entry;
import io.raftctl.raft.members.ConfigurationFormat;
import java.util.Arrays;

/// The kind of an entry and the beginning of its data, which [EntryText] turns into text. An event
/// keeps this copy, so that it does not hold a large command in memory.
///
/// @param data never changed
/// @param whole whether the entry has no more data
@SuppressWarnings("ArrayRecordComponent") // Events are never compared.
public record EntryStart(Entry.Kind kind, byte[] data, boolean whole) implements EntryContent {
  /// Room for the text and for the envelope around it.
  private static final int BYTES_MAX = 256;

  public static EntryStart of(Entry entry) {
    return new EntryStart(
        entry.shownKind(),
        Arrays.copyOf(entry.data(), Math.min(entry.data().length, BYTES_MAX)),
        entry.data().length <= BYTES_MAX);
  }

  @Override
  public EntryText inWords() {
    return switch (kind) {
      case NO_OP -> new EntryText(false, "no-op");
      case CONFIGURATION ->
          ConfigurationFormat.isJoint(data) ? EntryText.JOINT : EntryText.CONFIGURATION;
      case COMMAND -> EntryText.ofCommand(this);
    };
  }
}
