package io.raftctl.lab.repl;

import io.raftctl.lab.script.Cluster;
import io.raftctl.lab.script.ClusterVerbs;
import io.raftctl.lab.script.Interpreter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/// The suggestions for Tab: commands, then nodes or keys, depending on the command.
final class Completion implements Completer {
  private static final Set<String> VERBS_ON_KEYS =
      Set.of("get", "put", "del", "cas", "incr", "keys", "history", "watch");
  private static final Set<String> VERBS_ON_NODES =
      Set.of(
          "kill",
          "stop",
          "start",
          "restart",
          "pause",
          "resume",
          "partition",
          "block",
          "unblock",
          "remove-node",
          "at",
          "cut",
          "clock");
  private static final List<String> NODE_OPTIONS = List.of("--node", "--from", "--to");

  private final Interpreter interpreter;
  private final Monitor monitor;

  Completion(Interpreter interpreter, Monitor monitor) {
    this.interpreter = interpreter;
    this.monitor = monitor;
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    boolean quoted = isQuoted(line);
    words(line.words().subList(0, line.wordIndex()), line.word())
        .map(word -> quoted || !needsQuotes(word) ? word : '"' + word + '"')
        .map(Candidate::new)
        .forEach(candidates::add);
  }

  /// Whether the word under the cursor begins with a quote, which the reader closes by itself.
  private static boolean isQuoted(ParsedLine line) {
    int raw =
        line instanceof CompletingParsedLine completing
            ? completing.rawWordCursor()
            : line.wordCursor();
    int start = line.cursor() - raw;
    return raw > 0 && "'\"".indexOf(line.line().charAt(start)) >= 0;
  }

  private static boolean needsQuotes(String word) {
    return word.isEmpty() || word.startsWith("#") || word.chars().anyMatch(Character::isWhitespace);
  }

  /// @param before the complete words before the cursor
  private Stream<String> words(List<String> before, String begun) {
    if (before.isEmpty()) {
      return interpreter.names().stream();
    }
    String verb = before.getFirst();
    boolean ofTransfer = before.size() == 2 && verb.equals("leader");
    boolean ofMember = before.size() >= 2 && verb.equals("member");
    if (ofTransfer
        || ofMember
        || before.equals(List.of("wait", "leads"))
        || before.equals(List.of("wait", "log"))
        || VERBS_ON_NODES.contains(verb)
        || NODE_OPTIONS.contains(before.getLast())) {
      return nodes();
    }
    if (verb.equals("help")) {
      return interpreter.names().stream();
    }
    if (verb.equals("submit")) {
      return before.size() == 1
          ? Stream.of("put", "get", "del", "cas", "incr", "keys")
          : keys(before.subList(1, before.size()), begun);
    }
    if (verb.equals("wait")) {
      return before.size() == 1 ? ClusterVerbs.CONDITIONS.stream() : Stream.empty();
    }
    List<String> choices = before.size() == 1 ? interpreter.cluster().choices(verb) : List.of();
    return choices.isEmpty() ? keys(before, begun) : choices.stream();
  }

  private Stream<String> nodes() {
    return Stream.concat(interpreter.cluster().ids().stream(), Cluster.WORDS.stream());
  }

  private Stream<String> keys(List<String> before, String begun) {
    if (before.size() != 1 || !VERBS_ON_KEYS.contains(before.getFirst())) {
      return Stream.empty();
    }
    return monitor.latest().leader().stream()
        .flatMap(leader -> interpreter.cluster().keys(leader.id(), begun).stream());
  }
}
