package io.raftctl.lab.script;

import io.raftctl.api.ClusterException;
import io.raftctl.security.TlsIdentity;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The commands of the command line. The package `cli` implements this interface, because `script`
/// never imports `cli`.
public interface CommandLine {
  /// The names of the commands that are useful at the prompt.
  List<String> names();

  /// Whether this is a command of raftctl that the prompt lacks.
  boolean needsShell(String name);

  /// The words of which the first argument of a command must be one, such as the actions of
  /// `member`; empty if it may be any word.
  ///
  /// @param name one of [#names]
  List<String> choices(String name);

  /// Runs one command in this process, and returns its exit code. The command writes its own output
  /// and errors.
  ///
  /// @param words the command's name and its arguments
  /// @param endpoints the nodes to ask if the arguments name none, the leader first
  /// @param slow the factor by which the cluster is slower than usual
  /// @param certificates those of the cluster's client; null for plain text
  int run(List<String> words, List<String> endpoints, int slow, @Nullable TlsIdentity certificates);

  /// Refuses a command whose options or arguments cannot be parsed. It does not run it.
  void check(List<String> words);

  /// Prints a warning as all commands do.
  void warn(String message);

  /// The commands as verbs that run `body`.
  default List<Verb> verbs(Consumer<Line> body) {
    return names().stream()
        .map(name -> new Verb(Verb.Kind.RAFTCTL, name + " …", "", body))
        .toList();
  }

  /// The error for a word that is none of the known verbs.
  default ClusterException unknownVerb(String word, Collection<String> known) {
    return needsShell(word)
        ? ClusterException.usage(
            "'" + word + "' does not work at the prompt", "run 'raftctl " + word + "' in a shell")
        : ClusterException.usage(
            "no command '" + word + "'", Nearest.hint(word, known, "help lists the commands"));
  }

  /// Reports a failure to the user as all commands do, and returns its exit code.
  int report(ClusterException failure);
}
