package io.raftctl.lab.script;

import java.util.function.Consumer;

/// The first word of a line, with its help and its effect.
///
/// @param usage the name and the arguments
/// @param description one line without a full stop; empty for a command of raftctl, which has its
///   own help
public record Verb(Kind kind, String usage, String description, Consumer<Line> body) {
  /// The sections of the help, in their order.
  public enum Kind {
    NODES("Nodes and links:"),
    /// A request to a simulated cluster.
    CLIENT("Clients and operators:"),
    /// A command of the shell, which prints its own help.
    RAFTCTL("Commands of raftctl:"),
    OTHER("Other lines:"),
    /// A property of the cluster. Settings are neither listed nor suggested.
    SETTING("");

    final String heading;

    Kind(String heading) {
      this.heading = heading;
    }

    public Verb verb(String usage, String description, Consumer<Line> body) {
      return new Verb(this, usage, description, body);
    }
  }

  public String name() {
    return usage.split(" ", 2)[0];
  }
}
