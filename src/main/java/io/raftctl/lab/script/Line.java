package io.raftctl.lab.script;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.FaultLimits;
import io.raftctl.api.JsonData;
import io.raftctl.api.Times;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One line while it runs: its arguments, its cluster, its output and its result.
public final class Line {
  static final String NODE_HINT = "NODE is an id, leader or follower, and NODE… may be all";

  /// After [#takeTime], its faults end by themselves.
  Cluster cluster;

  /// The result for `-o json`.
  final JsonObject data = new JsonObject();

  private final PrintStream out;
  private final Verb verb;
  private List<String> words;
  private String lasts = ""; // The end of each printed line.
  private final @Nullable String at;
  Interpreter.Result result = Interpreter.Result.DONE;

  Line(Cluster cluster, PrintStream out, Verb verb, List<String> words, @Nullable String at) {
    this.cluster = cluster;
    this.out = out;
    this.verb = verb;
    this.words = words;
    this.at = at;
  }

  Interpreter.Result run() {
    verb.body().accept(this);
    return result;
  }

  public String verb() {
    return verb.name();
  }

  /// The words after the verb.
  public List<String> words() {
    return words;
  }

  /// The words after the verb, if their number is within these limits.
  public List<String> words(int least, int most) {
    require(least <= words.size() && words.size() <= most);
    return words;
  }

  /// The node that `at` has named, or null.
  public @Nullable String at() {
    return at;
  }

  /// Fails with the usage of the verb unless its arguments are valid.
  public void require(boolean valid) {
    if (!valid) {
      throw ClusterException.usage(
          "usage: " + verb.usage(),
          verb.usage().contains("NODE") ? NODE_HINT : "see 'help " + verb() + "'");
    }
  }

  /// The argument at this position as the index of an entry.
  public long index(int position) {
    require(position < words.size() && words.get(position).matches("[0-9]{1,9}"));
    return Long.parseLong(words.get(position));
  }

  public void print(String text) {
    out.println(text + lasts);
  }

  /// Prints the effect on one node.
  void print(String text, String id) {
    print(text);
    data.putIfAbsent("nodes", new JsonArray());
    data.getArray("nodes").add(JsonData.of("id", id));
  }

  /// Takes `--for TIME` out of the words of a fault, if it is there.
  void takeTime() {
    List<String> rest = new ArrayList<>();
    words.forEach(word ->
        rest.addAll(word.startsWith("--for=") ? List.of(word.split("=", 2)) : List.of(word)));
    int option = rest.indexOf("--for");
    if (option < 0) {
      return;
    }
    if (option != rest.lastIndexOf("--for") || option == rest.size() - 1) {
      throw ClusterException.usage("--for needs one time", "for example: --for 5s");
    }
    String text = rest.get(option + 1);
    Duration time = Times.of(text);
    if (time.toMillis() < 1 || time.compareTo(FaultLimits.TIME_MAX) > 0) {
      throw ClusterException.usage(
          "--for must be from 1ms to 24h, not " + text, "for example: --for 5s");
    }
    rest.subList(option, option + 2).clear();
    words = rest;
    cluster = cluster.lasting(time);
    lasts = " for " + Times.text(time);
    data.put("forMillis", time.toMillis());
  }

  /// Sets the exit code of a line that has printed its result itself.
  public void exitWith(int code) {
    result = new Interpreter.Result(code, false);
  }
}
