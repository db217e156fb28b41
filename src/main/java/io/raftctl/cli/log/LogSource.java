package io.raftctl.cli.log;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.AdminClient;
import io.raftctl.client.LogEntry;
import io.raftctl.client.NodeSelector;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log of a data directory, or the committed log of a running node.
sealed interface LogSource extends Closeable permits DirectoryLog, LiveLog {
  /// The argument that named it on the command line.
  String name();

  /// The index of its first entry. Earlier entries are in a snapshot.
  long firstIndex();

  /// The index of the last entry, which may be in a snapshot; 0 if there was never an entry.
  long lastIndex();

  /// All entries up to here are committed for certain; later ones may be too.
  long committedIndex() throws IOException;

  /// Whether a node may have written while this was read.
  boolean isInUse();

  /// Reads from `index` on.
  Records records(long index);

  /// Entries in the order in which they were written. Those that were not overwritten are also in
  /// the order of their indices.
  @FunctionalInterface
  interface Records {
    /// The next one; null at the end.
    @Nullable LogRecord next() throws IOException;
  }

  /// One entry.
  ///
  /// @param where its file and its position there; null if it comes from a running node
  /// @param replaced whether a later record has overwritten it
  /// @param damaged whether its data have changed since they were written
  record LogRecord(LogEntry entry, @Nullable String where, boolean replaced, boolean damaged) {}

  /// Opens the log that an argument names: a directory, if it exists or if the argument has a
  /// slash, or else a running node.
  static LogSource open(String word, AdminClient cluster, Console console) throws IOException {
    if (isDirectory(word, console)) {
      return DirectoryLog.open(word, console.directory().resolve(word));
    }
    return live(word, cluster);
  }

  /// Opens the log of a running node. The argument may also be a mistyped directory.
  static LiveLog live(String word, AdminClient cluster) {
    try {
      return LiveLog.open(word, cluster);
    } catch (ClusterException e) {
      throw word.indexOf(':') >= 0 || NodeSelector.WORDS.contains(word)
          ? e
          : e.after("there is no directory '" + word + "', and ");
    }
  }

  /// The arguments, with the ids of all nodes in place of `all`, unless a directory has this name.
  static List<String> each(List<String> words, AdminClient cluster, Console console) {
    List<String> each = new ArrayList<>();
    for (String word : words) {
      boolean isAll = word.equals(NodeSelector.ALL) && !isDirectory(word, console);
      each.addAll(isAll ? cluster.ids(List.of(word)) : List.of(word));
    }
    return each;
  }

  /// Whether an argument names a directory.
  static boolean isDirectory(String word, Console console) {
    Path path = console.directory().resolve(word);
    return word.indexOf('/') >= 0 || Files.isDirectory(path);
  }
}
