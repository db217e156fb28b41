package io.raftctl.cli.etcd;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Syntax;
import io.raftctl.lab.Resources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The flags of etcd 3.4 to 3.7. The table `etcd-flags.txt` says which have an effect, which are
/// ignored with a line in the log, and which are refused.
final class EtcdFlags {
  enum Treatment {
    HONOURED,
    IGNORED,
    REFUSED
  }

  /// @param isSwitch whether it may stand without a value, which then is `true`
  /// @param advice what to do instead of a refused flag
  record Flag(Treatment treatment, boolean isSwitch, String advice) {}

  static final SortedMap<String, Flag> TABLE = table();

  /// The values of refused flags that ask for nothing.
  private static final Pattern HARMLESS = Pattern.compile("|off|false|\\*");

  /// Variables of etcd that do not set a flag.
  private static final List<String> OTHER_VARIABLES = List.of("ETCD_UNSUPPORTED_ARCH");

  private final Syntax syntax;
  private final Map<String, OptionSpec> options = new LinkedHashMap<>();

  EtcdFlags(Syntax syntax) {
    this.syntax = syntax;
    use("name", "NAME", "Name of this member (default: default).");
    use("data-dir", "DIR", "Directory of its data (default: NAME.etcd).");
    use("listen-peer-urls", "URL", "Listen here for members (default: http://localhost:2380).");
    use(
        "listen-client-urls",
        "URL,...",
        "Listen here for clients (default: http://localhost:2379).");
    use("initial-advertise-peer-urls", "URL", "URL for other members.");
    use("advertise-client-urls", "URL,...", "URLs for clients.");
    use("initial-cluster", "NAME=URL,...", "All members (default: only this one).");
    use("initial-cluster-state", "STATE", "new, or existing to join (default: new).");
    use("initial-cluster-token", "NAME", "Name of a new cluster (default: etcd-cluster).");
    use("heartbeat-interval", "MILLIS", "Time between heartbeats (default: 100).");
    use("election-timeout", "MILLIS", "Wait before an election (default: 1000).");
    use("config-file", "FILE", "Read all settings from this YAML file.");
    TABLE.keySet().stream().filter(flag -> !options.containsKey(flag)).forEach(this::hide);
  }

  private static SortedMap<String, Flag> table() {
    SortedMap<String, Flag> table = new TreeMap<>();
    String text = Resources.text(EtcdFlags.class, "etcd-flags.txt").replaceAll("(?m)^#.*\n", "");
    for (String group : text.strip().split("\n\n+", -1)) {
      List<String> head = List.of(group.lines().findFirst().orElseThrow().split(": ?", 2));
      Treatment treatment = Treatment.valueOf(head.getFirst().toUpperCase(Locale.ROOT));
      for (String word : group.substring(group.indexOf('\n')).strip().split("\\s+", -1)) {
        Flag flag = new Flag(treatment, word.endsWith("?"), head.getLast());
        String name = word.replaceAll("[+?]", "");
        table.put(name, flag);
        if (word.startsWith("+")) {
          table.put("experimental-" + name, flag);
        }
      }
    }
    return table;
  }

  private void use(String flag, String label, String description) {
    options.put(flag, syntax.option("--" + flag, label, description));
  }

  private void hide(String flag) {
    options.put(
        flag,
        syntax.add(
            OptionSpec.builder("--" + flag).type(String.class).paramLabel("VALUE").hidden(true)));
  }

  /// Converts arguments to the form that our parser expects. The flags of etcd follow the rules of
  /// Go: they begin with one hyphen or two, the last value of a repeated flag counts, and a switch
  /// takes its value only after `=`.
  List<String> normalized(List<String> arguments) {
    Map<String, String> given = new LinkedHashMap<>();
    List<String> others = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      int equals = argument.indexOf('=');
      String flag =
          (equals < 0 ? argument : argument.substring(0, equals)).replaceFirst("^--?", "");
      Flag known = argument.startsWith("-") ? TABLE.get(flag) : null;
      if (known == null) {
        others.add(argument);
      } else if (equals >= 0) {
        given.put(flag, argument.substring(equals + 1));
      } else if (known.isSwitch) {
        given.put(flag, "true");
      } else if (i + 1 < arguments.size()) {
        i++;
        given.put(flag, arguments.get(i));
      } else {
        others.add("--" + flag); // The parser says that its value is missing.
      }
    }
    List<String> normalized = new ArrayList<>();
    given.forEach((flag, value) -> normalized.add("--" + flag + "=" + value));
    normalized.addAll(others);
    return normalized;
  }

  /// The values of the parsed flags and of the environment. A flag wins over its variable, and an
  /// empty variable counts as not set. As in etcd, a configuration file replaces both.
  ///
  /// @param log takes a line for each setting that is ignored or changed
  /// @throws ClusterException if a flag is refused
  FlagValues values(Map<String, String> env, Path directory, Consumer<String> log) {
    Map<String, FlagValues.Setting> settings = new TreeMap<>();
    options.forEach((flag, option) -> {
      String ofVariable = env.getOrDefault(variable(flag), "");
      String given = option.getValue();
      if (given != null) {
        settings.put(flag, new FlagValues.Setting("--" + flag, given));
      } else if (!ofVariable.isEmpty() && !flag.equals("version")) {
        settings.put(flag, new FlagValues.Setting(variable(flag), ofVariable));
      }
    });
    FlagValues values = new FlagValues(settings, log);
    String file = values.text("config-file", "");
    if (!file.isEmpty()) {
      settings.keySet().retainAll(List.of("version"));
      ConfigFile.read(directory, file)
          .forEach((flag, setting) -> settings.put(flag.equals("version") ? "" : flag, setting));
      // As in etcd, only the flag --listen-client-urls needs this one.
      settings.putIfAbsent(
          "advertise-client-urls", new FlagValues.Setting(file, FlagSettings.CLIENT_URL));
    }
    for (Map.Entry<String, FlagValues.Setting> given : settings.entrySet()) {
      check(TABLE.get(given.getKey()), given.getValue(), log);
    }
    return values;
  }

  private static void check(@Nullable Flag flag, FlagValues.Setting setting, Consumer<String> log) {
    if (flag == null) {
      log.accept(setting.source() + " is ignored, because etcd has no such setting");
    } else if (flag.treatment == Treatment.IGNORED && !setting.text().isEmpty()) {
      log.accept(setting.source() + " is ignored, because it has no effect in raftctl");
    } else if (flag.treatment == Treatment.REFUSED && !HARMLESS.matcher(setting.text()).matches()) {
      throw ClusterException.usage(
          "raftctl does not support " + setting.source() + "=" + setting.text(), flag.advice);
    }
  }

  private static String variable(String flag) {
    return "ETCD_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /// The variables that begin with `ETCD_`, but are not variables of etcd.
  List<String> unknownVariables(Map<String, String> env) {
    List<String> known = new ArrayList<>(OTHER_VARIABLES);
    options.keySet().forEach(flag -> known.add(variable(flag)));
    known.remove("ETCD_VERSION"); // Images and scripts use it for the release to install.
    return env.keySet().stream()
        .filter(name -> name.startsWith("ETCD_") && !known.contains(name))
        .sorted()
        .toList();
  }
}
