package io.raftctl.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.keyspace.RequestFormat;

/// The content of an entry in a few words.
///
/// @param command whether `text` is the command of a client; otherwise it is the kind of the entry
public record EntryText(boolean command, String text) implements EntryContent {
  private static final int BYTES_MAX = 64;

  static EntryText of(EntryStart entry) {
    return switch (entry.kind()) {
      case NO_OP -> new EntryText(false, "no-op");
      case CONFIGURATION -> new EntryText(false, "configuration");
      case COMMAND ->
          CommandEnvelope.changesTokens(entry.data())
              ? new EntryText(false, "change of tokens")
              : of(CommandEnvelope.decode(entry.data()));
    };
  }

  private static EntryText of(SessionCommand command) {
    return switch (command) {
      case SessionCommand.Plain plain -> ofCommand(plain.command());
      case SessionCommand.Once once -> ofCommand(once.command());
      case SessionCommand.Cancel _ -> new EntryText(false, "cancellation");
      case SessionCommand.ChangeTokens _ -> throw new AssertionError("its start is not decoded");
    };
  }

  private static EntryText ofCommand(byte[] start) {
    return new EntryText(
        true,
        RequestFormat.isRequest(start)
            ? shortened(RequestFormat.describe(start))
            : shortened(start));
  }

  @Override
  public EntryText inWords() {
    return this;
  }

  /// The first bytes as text. A character that the limit cuts in two is left out.
  static String shortened(byte[] text) {
    if (text.length <= BYTES_MAX) {
      return new String(text, UTF_8);
    }
    int length = BYTES_MAX;
    while (length > 0 && (text[length] & 0xc0) == 0x80) {
      length--;
    }
    return new String(text, 0, length, UTF_8) + "…";
  }

  /// The beginning of a long text.
  public static String shortened(String text) {
    return shortened(text.getBytes(UTF_8));
  }
}
