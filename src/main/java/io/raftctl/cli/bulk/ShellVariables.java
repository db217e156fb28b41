package io.raftctl.cli.bulk;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns keys into assignments that a POSIX shell can `eval`. They are collected first, so that an
/// error leaves the shell with none of them.
final class ShellVariables {
  /// Variables by which a value could run a command in the shell, or in the next program.
  private static final Pattern UNSAFE =
      Pattern.compile(
          "PATH|CDPATH|FPATH|HOME|IFS|ENV|SHELL|SHELLOPTS|ZDOTDIR"
              + "|PS[0-4]|[RS]?PROMPT[2-4]?|PROMPT_COMMAND|PROMPT_EOL_MARK|RPS[12]"
              + "|MAILPATH|MAILCHECK"
              + "|S?RANDOM|SECONDS|OPTIND|LINENO|HISTCMD|HISTSIZE|HISTFILE|TMOUT|path|fpath|prompt"
              + "|BASH|BASH_.*|BASHOPTS|BASHPID|LD_.*|DYLD_.*");

  /// Variables that bash or zsh cannot set, although other shells can.
  private static final Pattern READ_ONLY =
      Pattern.compile(
          "E?[UG]ID|PPID|GROUPS|FUNCNAME|DIRSTACK|PIPESTATUS|EPOCHSECONDS|EPOCHREALTIME"
              + "|ARGC|status");

  private static final int CHARS_MAX = 16 << 20;

  private final String prefix;
  private final List<String> allowed;
  private final Map<String, String> keysByName = new TreeMap<>();
  private final List<String> lines = new ArrayList<>();
  private final List<String> readOnly = new ArrayList<>();
  private long chars;

  /// The first key that was left out because it belongs to another tree.
  private @Nullable String foreignKey;

  /// @param allowed names that are neither refused nor reported; commas separate several
  ShellVariables(String prefix, List<String> allowed) {
    this.prefix = prefix;
    this.allowed = allowed.stream().flatMap(names -> Stream.of(names.split(" *, *"))).toList();
  }

  /// Whether the prefix ends with a letter or a digit, so that longer names begin with it too.
  boolean endsInName() {
    return !prefix.isEmpty() && Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()));
  }

  /// @param pair a line of an export
  void add(JsonObject pair) {
    String key = pair.getString("key");
    String value = pair.getString("value");
    if (key != null && endsInName() && key.indexOf('/', prefix.length()) > prefix.length()) {
      foreignKey = foreignKey == null ? key : foreignKey;
      return;
    }
    if (key == null || value == null || value.indexOf('\0') >= 0) {
      throw refused(
          pair.getString("key", pair.getString("keyBase64")), "a variable can hold only text");
    }
    if (key.endsWith("/") && value.isEmpty()) {
      return; // A folder of Consul.
    }
    String name = key.substring(prefix.length()).replaceFirst("^/", "").replaceAll("[/.:-]", "_");
    if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
      throw refused(key, "'" + name + "' is not the name of a variable");
    }
    if (UNSAFE.matcher(name).matches() && !allowed.contains(name)) {
      throw ClusterException.negative(
          "cannot export '%s': %s controls the shell or its programs".formatted(key, name),
          "add --allow " + name + " if you trust its value");
    }
    if (READ_ONLY.matcher(name).matches() && !allowed.contains(name)) {
      readOnly.add(name);
    }
    String other = keysByName.put(name, key);
    if (other != null) {
      throw refused(key, "'%s' also becomes %s".formatted(other, name));
    }
    lines.add("export " + name + "='" + value.replace("'", "'\\''") + "'");
    chars += lines.getLast().length();
    if (chars > CHARS_MAX) {
      throw refused(key, "the variables are larger than 16 MiB");
    }
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  void print(Report report) {
    if (foreignKey != null) {
      report.warn(
          WarningCode.AMBIGUOUS,
          "there is no tree '%s/', and keys of other trees such as '%s' are left out"
              .formatted(prefix, foreignKey));
    }
    for (String name : readOnly) {
      report.warn(
          WarningCode.READ_ONLY,
          "bash or zsh cannot set %s, so their eval may fail; rename the key, or add --allow %1$s"
              .formatted(name));
    }
    lines.forEach(report::line);
  }

  private static ClusterException refused(String key, String reason) {
    return ClusterException.negative(
        "cannot export '%s': %s".formatted(key, reason),
        "choose another prefix, or leave out --env");
  }
}
