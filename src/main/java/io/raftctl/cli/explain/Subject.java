package io.raftctl.cli.explain;

import io.raftctl.cli.command.Options;
import io.raftctl.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The thing that a user wants explained.
sealed interface Subject {
  /// The words that the first argument of `explain` may be.
  List<String> WORDS = List.of("leader", "node", "index", "request");

  /// The state of the whole cluster.
  record Cluster() implements Subject {}

  /// Why the current leader leads, or why no node does.
  record Leader() implements Subject {}

  record Node(NodeId id) implements Subject {}

  record Index(long index) implements Subject {}

  /// @param id a request id; in a recorded run the number of the request
  record Request(String id) implements Subject {}

  /// @param word one of [#WORDS], or null
  /// @param name the second argument, or null
  /// @throws IllegalArgumentException if there is no such subject
  static Subject parse(@Nullable String word, @Nullable String name) {
    if (word == null) {
      return new Cluster();
    }
    if (word.equals("leader") != (name == null)) {
      throw new IllegalArgumentException(
          word.equals("leader")
              ? "explain leader takes no further argument; for a node: explain node " + name
              : "explain %s needs %s; see 'raftctl explain --help'"
                  .formatted(
                      word,
                      word.equals("index") ? "the index of an entry" : "the id of a " + word));
    }
    return switch (word) {
      case "node" -> new Node(new NodeId(name));
      case "index" -> new Index(index(name));
      case "request" -> new Request(name);
      default -> new Leader();
    };
  }

  private static long index(String text) {
    return Options.wholeNumber(
        text, 1, Long.MAX_VALUE, "'" + text + "' is not an index; the first one is 1");
  }
}
