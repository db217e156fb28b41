package io.raftctl.node.events;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.store.ReadableText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.RequestFormat;

/// The content of an entry in a few words.
///
/// @param command whether `text` is the command of a client; otherwise it is the kind of the entry
public record EntryText(boolean command, String text) implements EntryContent {
  private static final int BYTES_MAX = 64;

  static final EntryText CONFIGURATION = new EntryText(false, "configuration");
  static final EntryText JOINT = new EntryText(false, "joint configuration");

  static EntryText ofCommand(EntryStart entry) {
    if (CommandEnvelope.changesAccess(entry.data())) {
      return new EntryText(false, "change of tokens or users");
    }
    byte[] start = CommandEnvelope.decode(entry.data()).machineCommand();
    if (start == null) {
      return new EntryText(false, "cancellation");
    }
    if (!RequestFormat.isRequest(start)) {
      return new EntryText(true, shortened(Bytes.wrap(start)));
    }
    String text = entry.whole() ? ReadableText.command(start) : ReadableText.startOfCommand(start);
    return new EntryText(true, shortened(text));
  }

  @Override
  public EntryText inWords() {
    return this;
  }

  private static String shortened(Bytes text) {
    return text.start(BYTES_MAX).text() + (text.length() > BYTES_MAX ? "…" : "");
  }

  /// The beginning of a long text.
  public static String shortened(String text) {
    return shortened(Bytes.of(text));
  }
}
