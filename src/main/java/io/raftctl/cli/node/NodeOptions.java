package io.raftctl.cli.node;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.command.TlsOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.Endpoints;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.SecretFile;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.exec.ExecSettings;
import io.raftctl.statemachine.exec.Protocol;
import io.raftctl.system.OperatingSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// The settings of a node. Each comes from its option, else from its environment variable, else
/// from its default. The variable of `--data-dir` is `RAFTCTL_DATA_DIR`, and so on; only
/// `--packets` differs, with `RAFTCTL_BLOCK=packets`.
final class NodeOptions {
  private static final Pattern BYTES =
      Pattern.compile("([0-9]{1,9})([kmg]i?b?|b?)", Pattern.CASE_INSENSITIVE);
  private static final long SNAPSHOT_BYTES_MIN = 1 << 10;

  final Syntax syntax = new Syntax();
  private final TlsOptions tls = new TlsOptions(syntax);
  private final OptionSpec id = syntax.option("--id", "ID", "The node's id (default: 1).");
  private final OptionSpec listen =
      syntax.option(
          "--listen", "HOST:PORT", "Address for clients and nodes (default: 127.0.0.1:8080).");
  private final OptionSpec http =
      syntax.option(
          "--http", "HOST:PORT", "Address of the web UI and metrics (default: 127.0.0.1:9090).");
  private final OptionSpec peers =
      syntax.option(
          "--peers", "ID=ADDRESS,...", "All nodes of a new cluster (default: only this node).");
  private final OptionSpec join =
      syntax.option(
          "--join", "HOST:PORT,...", "Members of a running cluster that the node is to join.");
  private final OptionSpec rejoin =
      syntax.flag("--rejoin", "Return under the same id after a lost or rolled-back disk.");
  private final OptionSpec bootstrapMajority =
      syntax.flag(
          "--bootstrap-majority", "Begin a new cluster without waiting for all of --peers.");
  private final OptionSpec data =
      syntax.dataDirectory(
          "--data-dir", "Directory of the write-ahead log (default: raftctl-data/ID).");
  private final OptionSpec cluster =
      syntax.option("--cluster", "NAME", "Name of the cluster (default: raftctl).");
  private final OptionSpec election =
      syntax.option(
          "--election-timeout",
          "TIME",
          "Start an election after this time without a leader (default: 300ms).");
  private final OptionSpec heartbeat =
      syntax.option("--heartbeat", "TIME", "Time between a leader's heartbeats (default: 75ms).");
  private final OptionSpec messageDelay =
      syntax.option(
          "--message-delay",
          "TIME",
          "Delay each message, so that people can follow (default: 0s).");
  private final OptionSpec faults =
      syntax.add(
          OptionSpec.builder("--faults")
              .negatable(true)
              .type(Boolean.class)
              .arity("0")
              .description("Let commands such as 'block' inject faults (default: no)."));
  private final OptionSpec packets =
      syntax.flag("--packets", "Let 'block' drop real packets; this needs NET_ADMIN.");
  private final OptionSpec snapshotBytes =
      syntax.option(
          "--snapshot-bytes",
          "SIZE",
          "Minimum size of the log between snapshots (default: 64MiB).");
  private final OptionSpec history =
      syntax.option(
          "--history", "SIZE", "Memory for old revisions, or all (default: up to 32MiB).");
  private final OptionSpec exec =
      syntax.option(
          "--exec", "CMD", "Use this shell command as the state machine (docs/use/exec.md).");
  private final OptionSpec execProtocol =
      syntax.option(
          "--exec-protocol",
          "NAME",
          List.of("lines", "jsonl"),
          "Protocol of the program: lines or jsonl (default: lines).");
  private final OptionSpec execTimeout =
      syntax.option(
          "--exec-timeout",
          "TIME",
          "Skip a command if the program takes longer; 0s: never (default: 1m).");

  private final OptionSpec tlsHosts =
      syntax.option(
          "--tls-host",
          "HOST,...",
          "With --secret-file: more names of this node, such as a service's.");
  private final OptionSpec tlsMode =
      syntax.option(
          "--tls-mode",
          "MODE",
          List.of("accept", "prefer", "require"),
          "accept, prefer or require (default); see docs/operate/security.md.");
  private final OptionSpec tlsMinVersion =
      syntax.option(
          "--tls-min-version",
          "VERSION",
          List.of("TLS1.2", "TLS1.3"),
          "Lowest version to accept: TLS1.2 or TLS1.3 (default: TLS1.2).");
  private final OptionSpec insecure =
      syntax.flag("--insecure", "Listen beyond loopback without TLS, open to everybody.");
  private final OptionSpec logLevel =
      syntax.option(
          "--log-level", "LEVEL", NodeLog.LEVELS, "debug, info (default), warn or error.");
  private final OptionSpec logFormat =
      syntax.option("--log-format", "NAME", List.of("text", "json"), "text (default) or json.");
  private final OptionSpec readyFile =
      syntax.option("--ready-file", "FILE", "File to write once the node accepts requests.");
  // For a parent process that must not leave nodes behind. Users do not need it, so it is hidden.
  private final OptionSpec exitWithStdin =
      hiddenFlag("--exit-with-stdin", "Stop when standard input ends.");

  // For the nodes of `local-cluster --paper`.
  private final OptionSpec paper = hiddenFlag("--paper", "Run without PreVote and CheckQuorum.");

  NodeOptions() {
    var _ = hiddenFlag("--strict-auth", "Has no effect: the strict rules always apply.");
  }

  private OptionSpec hiddenFlag(String name, String description) {
    return syntax.add(
        OptionSpec.builder(name).type(boolean.class).hidden(true).description(description));
  }

  boolean exitWithStdin() {
    return Options.isSet(exitWithStdin);
  }

  /// Whether other hosts may reach the node without TLS.
  boolean insecure(Map<String, String> env) {
    return isOn(insecure, env);
  }

  String id(Map<String, String> env) {
    return value(id, env, "1", Function.identity());
  }

  ConsoleLog log(Console console) {
    Map<String, String> env = console.env();
    return new ConsoleLog(
        console,
        id(env),
        value(logLevel, env, "info", ConsoleLog.Level::parse),
        value(logFormat, env, "text", it -> Options.oneOf(it, "text", "json")).equals("json"));
  }

  /// The hosts for a certificate from a secret file.
  NodeHosts hosts(Map<String, String> env, Path directory) {
    NodeSettings plain = settings(env, directory, null);
    List<String> further =
        value(
            tlsHosts, env, "", text -> CertifiedName.ofNode("", Endpoints.elements(text)).hosts());
    return new NodeHosts(
        List.of(plain.members().get(plain.id()), plain.network().listen(), plain.network().http()),
        further);
  }

  /// The use of TLS, or null.
  ///
  /// @param log receives a line when changed certificates have been loaded, or cannot be
  /// @throws ClusterException if a setting is missing or a file is unusable
  @Nullable NodeTls tls(
      Map<String, String> env, Path directory, NodeHosts hosts, Consumer<String> log) {
    TlsIdentity identity =
        tls.identity(env, directory, file -> SecretFile.ofNode(file, id(env), hosts), log);
    if (tlsHosts.getValue() != null && (identity == null || !identity.hasSecret())) {
      throw ClusterException.usage(
          "--tls-host needs --secret-file",
          "other certificates get their hosts from 'cert issue --host'");
    }
    if (identity == null) {
      for (OptionSpec option : List.of(tlsMode, tlsMinVersion)) {
        if (!text(option, env).isEmpty()) {
          throw ClusterException.usage(
              option.longestName() + " needs certificates",
              "add --secret-file, or --tls-ca, --tls-cert and --tls-key");
        }
      }
      return null;
    }
    if (identity.certificate() == null) {
      throw ClusterException.usage(
          "a node with --tls-ca needs a certificate of its own", "add --tls-cert and --tls-key");
    }
    return new NodeTls(
        identity,
        value(tlsMode, env, "require", NodeOptions::parseMode),
        value(tlsMinVersion, env, "TLS1.2", TlsVersion::parse));
  }

  private static NodeTls.Mode parseMode(String text) {
    return NodeTls.Mode.valueOf(
        Options.oneOf(text, "accept", "prefer", "require").toUpperCase(Locale.ROOT));
  }

  /// @param tls the use of TLS, or null
  /// @throws ClusterException if a value is wrong; the message names its source
  NodeSettings settings(Map<String, String> env, Path directory, @Nullable NodeTls tls) {
    requireNodes(peers, env);
    requireNodes(join, env);
    NodeId node = value(id, env, "1", NodeId::new);
    SortedMap<NodeId, Address> others = value(peers, env, "", NodeOptions::parsePeers);
    List<Address> seeds = value(join, env, "", NodeOptions::parseSeeds);
    if (!seeds.isEmpty() && text(id, env).isEmpty()) {
      throw ClusterException.usage("--join needs an id that the cluster has never had", "add --id");
    }
    boolean hasAddress = others.isEmpty() || others.containsKey(node);
    if (!hasAddress && text(listen, env).isEmpty()) {
      throw ClusterException.usage(
          "node %s is not among the --peers %s"
              .formatted(node, RequestException.list(others.keySet())),
          "add it there, or add --listen HOST:PORT");
    }
    Address own = others.getOrDefault(node, new Address("127.0.0.1", 8080));
    Path folder = value(data, env, "raftctl-data/" + node, Path::of);
    Path file = value(readyFile, env, "", Path::of);
    return new NodeSettings(
        value(cluster, env, "raftctl", Function.identity()),
        node,
        new NodeSettings.Network(
            value(listen, env, own.toString(), Address::parseNew),
            value(http, env, "127.0.0.1:9090", Address::parseNew),
            others,
            seeds,
            tls),
        new NodeSettings.Timing(
            value(election, env, "300ms", Durations::parse),
            value(heartbeat, env, "75ms", Durations::parse),
            value(messageDelay, env, "0s", text -> parseOrZero(text, "500ms"))),
        new NodeSettings.Experiments(
            Options.isSet(paper),
            faults.getValue() != null
                ? faults.<Boolean>getValue()
                : value("RAFTCTL_FAULTS", env, "no", NodeOptions::parseYes),
            blocksPackets(env)),
        directory.resolve(folder),
        value(snapshotBytes, env, "64MiB", NodeOptions::parseBytes),
        file.toString().isEmpty() ? null : directory.resolve(file),
        EtcdSettings.ofNode(value(history, env, "", NodeOptions::parseHistory)),
        isOn(rejoin, env),
        isOn(bootstrapMajority, env));
  }

  private static boolean isOn(OptionSpec flag, Map<String, String> env) {
    return Options.isSet(flag) || value(Options.variable(flag), env, "no", NodeOptions::parseYes);
  }

  /// Refuses a --peers or --join without a node, because the node would then start a new cluster of
  /// its own. A blank variable counts as not set, since files with settings have such lines.
  private static void requireNodes(OptionSpec option, Map<String, String> env) {
    boolean isOption = option.getValue() != null;
    String list = text(option, env);
    if (Endpoints.elements(list).isEmpty() && (isOption || !list.isBlank())) {
      throw ClusterException.usage(
          (isOption ? option.longestName() : Options.variable(option)) + " names no node",
          "leave it out for a cluster of one node");
    }
  }

  /// The program that is the state machine, or null for the built-in store.
  ///
  /// @throws ClusterException if a value is wrong; the message names its source
  @Nullable ExecSettings exec(Map<String, String> env) {
    String command = value(exec, env, "", Function.identity());
    Protocol protocol = value(execProtocol, env, "lines", Protocol::parse);
    if (command.isBlank()) {
      if (execProtocol.getValue() != null || execTimeout.getValue() != null) {
        throw ClusterException.usage(
            (execProtocol.getValue() != null ? execProtocol : execTimeout).longestName()
                + " needs a program",
            "add --exec CMD");
      }
      return null;
    }
    return new ExecSettings(
        command,
        protocol,
        id(env),
        value(execTimeout, env, "1m", text -> parseOrZero(text, "24h")));
  }

  private static Duration parseOrZero(String text, String max) {
    return text.equals("0s") ? Duration.ZERO : Durations.parse(text, max);
  }

  private static <T> T value(
      OptionSpec option, Map<String, String> env, String standard, Function<String, T> parse) {
    String given = option.getValue();
    return given == null
        ? value(Options.variable(option), env, standard, parse)
        : Options.parse(option.longestName(), given, parse);
  }

  /// @param variable an environment variable; an empty one counts as not set
  private static <T> T value(
      String variable, Map<String, String> env, String standard, Function<String, T> parse) {
    String text = env.getOrDefault(variable, "");
    return Options.parse(variable, text.isEmpty() ? standard : text, parse);
  }

  /// The text of the option or its variable; empty if neither is set.
  private static String text(OptionSpec option, Map<String, String> env) {
    return Options.valueOr(option, env.getOrDefault(Options.variable(option), ""));
  }

  private static SortedMap<NodeId, Address> parsePeers(String text) {
    SortedMap<NodeId, Address> peers = new TreeMap<>();
    for (String peer : Endpoints.elements(text)) {
      int equals = peer.indexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException(
            "'" + peer + "' is not ID=HOST:PORT, such as 2=10.0.0.2:8080");
      }
      NodeId id = new NodeId(peer.substring(0, equals).strip());
      if (peers.put(id, Address.parseNew(peer.substring(equals + 1).strip())) != null) {
        throw new IllegalArgumentException("node " + id + " is listed twice");
      }
    }
    return peers;
  }

  private static List<Address> parseSeeds(String text) {
    return Endpoints.elements(text).stream().map(Address::parseNew).toList();
  }

  private static long parseHistory(String text) {
    if (text.isEmpty() || text.equals("all")) {
      return text.isEmpty() ? 0 : Long.MAX_VALUE;
    }
    if (!BYTES.matcher(text.strip()).matches()) {
      throw new IllegalArgumentException("'" + text + "' is not all, or a size in KiB, MiB or GiB");
    }
    return parseBytes(text);
  }

  private static long parseBytes(String text) {
    Matcher parts = BYTES.matcher(text.strip());
    if (parts.matches()) {
      int shift =
          switch (parts.group(2).toLowerCase(Locale.ROOT)) {
            case "k", "kb", "kib" -> 10;
            case "m", "mb", "mib" -> 20;
            case "g", "gb", "gib" -> 30;
            default -> 0;
          };
      long bytes = Long.parseLong(parts.group(1)) << shift;
      if (bytes >= SNAPSHOT_BYTES_MIN) {
        return bytes;
      }
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a size of 1KiB or more, such as 512KiB or 64MiB");
  }

  private static boolean parseYes(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "yes", "true", "on", "1" -> true;
      case "no", "false", "off", "0" -> false;
      default -> throw new IllegalArgumentException("'" + text + "' is not yes or no");
    };
  }

  private boolean blocksPackets(Map<String, String> env) {
    boolean isWanted =
        Options.isSet(packets) || value("RAFTCTL_BLOCK", env, "links", NodeOptions::parsePackets);
    if (isWanted && !OperatingSystem.LINUX.isCurrent()) {
      throw ClusterException.usage(
          "packets can be blocked only on Linux",
          "leave out --packets; 'block' then drops messages inside the node");
    }
    return isWanted;
  }

  private static boolean parsePackets(String text) {
    return Options.oneOf(text, "packets", "links").equals("packets");
  }
}
