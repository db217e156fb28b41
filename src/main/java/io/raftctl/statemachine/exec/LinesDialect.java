package io.raftctl.statemachine.exec;

import io.raftctl.statemachine.Reply;

/// Each command is a line, and the answering line is the reply. There are no queries and no
/// snapshots.
final class LinesDialect {
  /// The largest reply: in bytes in this protocol, and in characters in [JsonlDialect].
  static final int REPLY_BYTES_MAX = 1 << 20;

  // The replicated state contains these replies, so nodes of all releases must use the same texts.
  private static final Reply SEVERAL_LINES =
      Reply.no(
          "not run: the program takes one line a command, and this one has several; encode line"
              + " breaks, or use --exec-protocol jsonl");
  static final Reply TOO_LONG =
      Reply.no("the program has run it, and its reply is over 1 MiB and not kept");

  private static final Reply NO_TEXT =
      Reply.no("the program has run it, and its reply is not UTF-8 and not kept");

  private LinesDialect() {}

  static Reply apply(Program program, long index, byte[] command) throws ProgramEndedException {
    for (byte each : command) {
      if (each == '\n') {
        return SEVERAL_LINES;
      }
    }
    ProgramOutput answer = program.ask(command);
    if (answer.lines() != 1) {
      return Reply.no(answer.refusal("entry " + index));
    }
    byte[] line = answer.first();
    if (line == null || line.length > REPLY_BYTES_MAX) {
      return TOO_LONG;
    }
    String text = ProgramOutput.text(line);
    return text == null ? NO_TEXT : Reply.ok(text);
  }
}
