package io.raftctl.statemachine.exec;

/// The protocol between a node and its program. `docs/use/exec.md` explains it for authors of
/// programs.
public enum Protocol {
  /// One line for each command, one line for each reply.
  LINES,
  /// One JSON object a line in each direction, with index and term, queries and snapshots.
  JSONL;

  /// @throws IllegalArgumentException for an unknown name
  public static Protocol parse(String name) {
    return switch (name) {
      case "lines" -> LINES;
      case "jsonl" -> JSONL;
      default -> throw new IllegalArgumentException("'" + name + "' is neither lines nor jsonl");
    };
  }
}
