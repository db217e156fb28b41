package io.raftctl.cli.etcd;

import io.raftctl.cli.command.Syntax;
import io.raftctl.client.ClusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Model.OptionSpec;

/// The flags of etcd 3.4, 3.5 and 3.6. Some have an effect, some are accepted without one, and some
/// are refused, because their user would rely on something that raftctl does not do.
final class EtcdFlags {
  /// Flags with an effect that the help leaves out, because it would be too long.
  private static final List<String> FURTHER =
      List.of(
          "listen-client-http-urls",
          "watch-progress-notify-interval",
          "listen-metrics-urls",
          "max-txn-ops",
          "max-request-bytes",
          "quota-backend-bytes",
          "auto-compaction-mode",
          "auto-compaction-retention",
          "experimental-watch-progress-notify-interval",
          "cert-file",
          "key-file",
          "trusted-ca-file",
          "client-cert-auth",
          "peer-cert-file",
          "peer-key-file",
          "peer-client-cert-file",
          "peer-client-key-file",
          "peer-trusted-ca-file",
          "peer-client-cert-auth",
          "tls-min-version",
          "log-level",
          "max-learners",
          "experimental-max-learners",
          "log-format",
          "auth-token-ttl",
          "version");

  /// Flags that tune parts of etcd which raftctl does not have, or which it tunes by itself.
  private static final List<String> WITHOUT_EFFECT =
      List.of(
          "snapshot-count",
          "initial-election-tick-advance",
          "max-snapshots",
          "max-wals",
          "backend-batch-interval",
          "backend-batch-limit",
          "max-concurrent-streams",
          "grpc-keepalive-min-time",
          "grpc-keepalive-interval",
          "grpc-keepalive-timeout",
          "strict-reconfig-check",
          "pre-vote",
          "cipher-suites",
          "cors",
          "auth-token",
          "bcrypt-cost",
          "enable-pprof",
          "metrics",
          "logger",
          "log-output",
          "log-outputs",
          "debug",
          "log-package-levels",
          "discovery-fallback",
          "proxy-failure-wait",
          "proxy-refresh-interval",
          "proxy-dial-timeout",
          "proxy-write-timeout",
          "proxy-read-timeout",
          "experimental-initial-corrupt-check",
          "experimental-enable-lease-checkpoint",
          "experimental-enable-lease-checkpoint-persist",
          "feature-gates",
          "client-cert-file",
          "client-key-file",
          "enable-log-rotation",
          "log-rotation-config-json",
          "raft-read-timeout",
          "raft-write-timeout",
          "self-signed-cert-validity",
          "socket-reuse-address",
          "socket-reuse-port",
          "v2-deprecation",
          "experimental-set-member-localaddr",
          "unsafe-no-fsync");

  /// More such flags, which etcd has with and without `experimental-` before their names.
  private static final List<String> ONCE_EXPERIMENTAL =
      List.of(
          "backend-bbolt-freelist-type",
          "bootstrap-defrag-threshold-megabytes",
          "compact-hash-check-enabled",
          "compact-hash-check-time",
          "compaction-batch-limit",
          "compaction-sleep-interval",
          "corrupt-check-time",
          "downgrade-check-time",
          "memory-mlock",
          "snapshot-catchup-entries",
          "stop-grpc-service-on-defrag",
          "txn-mode-write-with-shared-buffer",
          "warning-apply-duration",
          "warning-unary-request-duration",
          "enable-distributed-tracing",
          "distributed-tracing-address",
          "distributed-tracing-instance-id",
          "distributed-tracing-sampling-rate",
          "distributed-tracing-service-name");

  /// Flags that may only have their default.
  ///
  /// @param standard the default of etcd
  /// @param advice what to do instead
  private record Refused(String standard, String advice) {}

  private static final Map<String, Refused> REFUSED = new TreeMap<>();

  static {
    String names = "list the members in --initial-cluster";
    String files = "use --cert-file and the other flags for files ('raftctl cert' makes them)";
    String authority = "use an authority of your own, and replace it to revoke certificates";
    refuse("discovery", "", names);
    refuse("discovery-proxy", "", names);
    refuse("discovery-srv", "", names);
    refuse("discovery-srv-name", "", names);
    for (String setting :
        List.of(
            "token",
            "endpoints",
            "dial-timeout",
            "request-timeout",
            "keepalive-time",
            "keepalive-timeout",
            "insecure-transport",
            "insecure-skip-tls-verify",
            "cert",
            "key",
            "cacert",
            "user",
            "password")) {
      refuse("discovery-" + setting, "", names);
    }
    refuse("peer-skip-client-san-verification", "false", "put each host into its certificate");
    refuse("enable-v2", "false", "use clients of version 3 of the API");
    refuse("experimental-enable-v2v3", "", "use clients of version 3 of the API");
    refuse(
        "enable-grpc-gateway", "true", "requests in JSON need the same permissions as all others");
    refuse("proxy", "off", "start a member, or let clients connect to the members");
    refuse("wal-dir", "", "put --data-dir on the disk for the log");
    refuse("force-new-cluster", "false", "use 'raftctl recover'");
    refuse("tls-max-version", "TLS1.3", "leave it out; members use TLS 1.3 with each other");
    refuse("auto-tls", "false", files);
    refuse("peer-auto-tls", "false", files);
    refuse("client-crl-file", "", authority);
    refuse("peer-crl-file", "", authority);
    refuse("client-cert-allowed-hostname", "", authority);
    refuse("peer-cert-allowed-cn", "", authority);
    refuse("peer-cert-allowed-hostname", "", authority);
    refuse(
        "experimental-peer-skip-client-san-verification",
        "false",
        "put each host into its certificate");
    refuse("host-whitelist", "*", "use TLS, which protects against DNS rebinding");
  }

  private static void refuse(String flag, String standard, String advice) {
    REFUSED.put(flag, new Refused(standard, advice));
  }

  /// Flags that may stand without a value, which then is `true`.
  private static final List<String> SWITCHES =
      List.of(
          "version",
          "initial-election-tick-advance",
          "strict-reconfig-check",
          "pre-vote",
          "enable-pprof",
          "debug",
          "enable-v2",
          "force-new-cluster",
          "auto-tls",
          "peer-auto-tls",
          "client-cert-auth",
          "peer-client-cert-auth",
          "experimental-initial-corrupt-check",
          "experimental-enable-lease-checkpoint",
          "experimental-enable-lease-checkpoint-persist",
          "experimental-peer-skip-client-san-verification",
          "peer-skip-client-san-verification",
          "enable-log-rotation",
          "socket-reuse-address",
          "socket-reuse-port",
          "experimental-set-member-localaddr",
          "compact-hash-check-enabled",
          "memory-mlock",
          "stop-grpc-service-on-defrag",
          "txn-mode-write-with-shared-buffer",
          "enable-distributed-tracing",
          "discovery-insecure-transport",
          "discovery-insecure-skip-tls-verify",
          "enable-grpc-gateway",
          "unsafe-no-fsync");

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
    use("config-file", "FILE", "Take all settings from this file in YAML.");
    FURTHER.forEach(this::hide);
    WITHOUT_EFFECT.forEach(this::hide);
    ONCE_EXPERIMENTAL.forEach(this::hide);
    ONCE_EXPERIMENTAL.forEach(flag -> hide("experimental-" + flag));
    REFUSED.keySet().forEach(this::hide);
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
      if (!argument.startsWith("-") || !options.containsKey(flag)) {
        others.add(argument);
      } else if (equals >= 0) {
        given.put(flag, argument.substring(equals + 1));
      } else if (SWITCHES.contains(flag) || SWITCHES.contains(flag.replace("experimental-", ""))) {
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
  /// @param log takes a line for each unknown setting in that file
  /// @throws ClusterException if a flag is refused
  FlagValues values(Map<String, String> env, Path directory, Consumer<String> log)
      throws ClusterException {
    Map<String, FlagValues.Setting> settings = new TreeMap<>();
    options.forEach(
        (flag, option) -> {
          String ofVariable = env.getOrDefault(variable(flag), "");
          String given = option.getValue();
          if (given != null) {
            settings.put(flag, new FlagValues.Setting("--" + flag, given));
          } else if (!ofVariable.isEmpty()) {
            settings.put(flag, new FlagValues.Setting(variable(flag), ofVariable));
          }
        });
    String file = new FlagValues(settings).text("config-file", "");
    if (!file.isEmpty()) {
      settings.keySet().retainAll(List.of("version"));
      settings.putAll(ConfigFile.read(directory, file));
      settings.forEach(
          (flag, setting) -> {
            if (!options.containsKey(flag)) {
              log.accept(setting.source() + " is ignored, because etcd has no such setting");
            }
          });
    }
    for (Map.Entry<String, Refused> refused : REFUSED.entrySet()) {
      FlagValues.Setting setting = settings.get(refused.getKey());
      Refused rule = refused.getValue();
      if (setting != null && !setting.text().isEmpty() && !setting.text().equals(rule.standard)) {
        throw ClusterException.usage(
            "raftctl does not support " + setting.source() + "=" + setting.text(), rule.advice);
      }
    }
    return new FlagValues(settings);
  }

  private static String variable(String flag) {
    return "ETCD_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /// The variables that begin with `ETCD_`, but are not variables of etcd.
  List<String> unknownVariables(Map<String, String> env) {
    List<String> known = new ArrayList<>(OTHER_VARIABLES);
    options.keySet().forEach(flag -> known.add(variable(flag)));
    return env.keySet().stream()
        .filter(name -> name.startsWith("ETCD_") && !known.contains(name))
        .sorted()
        .toList();
  }
}
