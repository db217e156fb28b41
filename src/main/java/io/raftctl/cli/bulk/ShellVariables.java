package io.raftctl.cli.bulk;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Turns keys into assignments that a POSIX shell can `eval`. They are collected first, so that an
/// error leaves the shell with none of them.
final class ShellVariables {
  /// Variables by which a value could run a command in the shell, or in the next program.
  private static final Pattern UNSAFE =
      Pattern.compile(
          "PATH|CDPATH|FPATH|HOME|IFS|ENV|SHELL|SHELLOPTS|ZDOTDIR"
              + "|PS[0-4]|R?PROMPT.*|RPS[12]|MAILPATH|MAILCHECK"
              + "|S?RANDOM|SECONDS|OPTIND|LINENO|HISTCMD|HISTSIZE|HISTFILE|TMOUT|path|fpath|prompt"
              + "|BASH.*|LD_.*|DYLD_.*");

  private static final int CHARS_MAX = 16 << 20;

  private final String prefix;
  private final Map<String, String> keysByName = new TreeMap<>();
  private final List<String> lines = new ArrayList<>();
  private long chars;

  ShellVariables(String prefix) {
    this.prefix = prefix;
  }

  /// @param pair a line of an export
  void add(JsonObject pair) {
    String key = pair.getString("key");
    String value = pair.getString("value");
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
    if (UNSAFE.matcher(name).matches()) {
      throw refused(key, name + " controls the shell or its programs");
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

  List<String> lines() {
    return lines;
  }

  private static ClusterException refused(String key, String reason) {
    return ClusterException.negative(
        "cannot export '%s': %s".formatted(key, reason),
        "choose another prefix, or leave out --env");
  }
}
