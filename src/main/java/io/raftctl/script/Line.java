package io.raftctl.script;

import io.raftctl.client.ClusterException;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One line while it runs: its arguments, its cluster, its output and its result.
public final class Line {
  static final String NODE_HINT = "NODE is an id, leader or follower, and NODE… may be all";

  final Cluster cluster;
  private final PrintStream out;
  private final Verb verb;
  private final List<String> words;
  private final @Nullable String at;
  Interpreter.Result result = Interpreter.Result.DONE;

  Line(Cluster cluster, PrintStream out, Verb verb, List<String> words, @Nullable String at) {
    this.cluster = cluster;
    this.out = out;
    this.verb = verb;
    this.words = words;
    this.at = at;
  }

  public String verb() {
    return verb.name();
  }

  /// The words after the verb.
  public List<String> words() {
    return words;
  }

  /// The words after the verb, if their number is within these limits.
  public List<String> words(int least, int most) throws ClusterException {
    require(least <= words.size() && words.size() <= most);
    return words;
  }

  /// The node that `at` has named, or null.
  public @Nullable String at() {
    return at;
  }

  /// Fails with the usage of the verb unless its arguments are valid.
  public void require(boolean valid) throws ClusterException {
    if (!valid) {
      throw ClusterException.usage(
          "usage: " + verb.usage(),
          verb.usage().contains("NODE") ? NODE_HINT : "see 'help " + verb() + "'");
    }
  }

  /// The argument at this position as the index of an entry.
  public long index(int position) throws ClusterException {
    require(position < words.size() && words.get(position).matches("[0-9]{1,9}"));
    return Long.parseLong(words.get(position));
  }

  public void print(String text) {
    out.println(text);
  }

  /// Sets the exit code of a line that has printed its result itself.
  public void exitWith(int code) {
    result = new Interpreter.Result(code, false);
  }
}
