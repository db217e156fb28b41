package io.raftctl.cli.etcd;

import io.raftctl.api.Address;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.client.ClusterException;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.store.Retention;
import io.raftctl.store.keyspace.RequestRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts the values of etcd's flags to the settings of a node, with the defaults of etcd.
final class FlagSettings {
  /// The name of a member without `--name`.
  static final String NAME = "default";

  private static final String CLIENT_URL = "http://localhost:2379";
  private static final String PEER_URL = "http://localhost:2380";
  private static final Address ANY_PORT = new Address("127.0.0.1", 0);

  /// As in etcd, an election needs several lost heartbeats.
  private static final int HEARTBEATS_IN_AN_ELECTION_MIN = 5;

  private static final int HEARTBEAT_MILLIS_MIN = 5;
  private static final int ELECTION_MILLIS_MAX = 50_000;
  private static final int OPERATIONS_MAX = 10_000;

  /// Larger entries delay heartbeats until followers start an election.
  private static final int REQUEST_BYTES_MAX = 4 << 20;

  private static final long SNAPSHOT_BYTES = 64 << 20;

  private static final Pattern SPAN = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)(ms|s|m|h)");

  private FlagSettings() {}

  /// @param directory the current directory
  /// @param log receives lines about certificates, and about unused data
  /// @throws ClusterException if a value is wrong, a file is unusable, or the node cannot join its
  ///   cluster
  static NodeSettings of(FlagValues flags, Path directory, NodeLog log) throws ClusterException {
    long heartbeat =
        flags.number("heartbeat-interval", 100, HEARTBEAT_MILLIS_MIN, ELECTION_MILLIS_MAX);
    long election =
        flags.number("election-timeout", 1000, HEARTBEAT_MILLIS_MIN, ELECTION_MILLIS_MAX);
    if (election < HEARTBEATS_IN_AN_ELECTION_MIN * heartbeat) {
      throw ClusterException.usage(
          "--election-timeout (%d) must be at least %d times --heartbeat-interval (%d)"
              .formatted(election, HEARTBEATS_IN_AN_ELECTION_MIN, heartbeat),
          "");
    }
    TlsFlags files = new TlsFlags(flags, directory, log::warn);
    EtcdSettings etcd = etcd(flags, files);
    EtcdUrl listen = flags.parse("listen-peer-urls", PEER_URL, EtcdUrl::parseOne);
    NodeTls tls = files.ofMembers(listen);
    if (tls != null) {
      TlsIdentity.useInProcess(tls.outgoing()); // Also for the request to the members, below.
    }
    Path data = directory.resolve(flags.text("data-dir", flags.text("name", NAME) + ".etcd"));
    InitialMembers member = InitialMembers.of(flags, listen.isTls(), data, log);
    Path folder = InitialMembers.data(data);
    if (!folder.equals(data) && InitialMembers.isBegun(data)) {
      log.warn("uses the data in %s, and not the other data in %s".formatted(folder, data));
    }
    return new NodeSettings(
        member.cluster(),
        member.id(),
        listen.address(),
        ANY_PORT,
        member.peers(),
        member.join(),
        folder,
        Duration.ofMillis(election),
        Duration.ofMillis(heartbeat),
        Duration.ZERO,
        false,
        false,
        false,
        SNAPSHOT_BYTES,
        null,
        tls,
        etcd);
  }

  private static EtcdSettings etcd(FlagValues flags, TlsFlags files) throws ClusterException {
    if (flags.has("listen-client-urls") && !flags.has("advertise-client-urls")) {
      throw ClusterException.usage(
          "--listen-client-urls needs --advertise-client-urls",
          "name the URLs at which clients reach this member");
    }
    List<String> advertised =
        flags.parse("advertise-client-urls", CLIENT_URL, EtcdUrl::parseAll).stream()
            .map(EtcdUrl::toString)
            .toList();
    List<EtcdUrl> monitoring =
        flags.has("listen-metrics-urls")
            ? flags.parse("listen-metrics-urls", "", EtcdUrl::parseAll)
            : List.of();
    List<EtcdUrl> clients =
        new ArrayList<>(flags.parse("listen-client-urls", CLIENT_URL, EtcdUrl::parseAll));
    if (flags.has("listen-client-http-urls")) {
      clients.addAll(flags.parse("listen-client-http-urls", "", EtcdUrl::parseAll));
    }
    String learners = "max-learners";
    String progress = "watch-progress-notify-interval";
    return new EtcdSettings(
        files.listeners(clients),
        files.listeners(monitoring),
        new MemberAttributes(flags.text("name", NAME), advertised),
        (int) flags.number("max-txn-ops", RequestRules.OPERATIONS_MAX, 1, OPERATIONS_MAX),
        (int)
            flags.number("max-request-bytes", EtcdSettings.REQUEST_BYTES_MAX, 1, REQUEST_BYTES_MAX),
        quotaBytes(flags),
        Long.MAX_VALUE,
        retention(flags),
        flags.parse(
            flags.has(progress) ? progress : "experimental-" + progress,
            "10m",
            FlagSettings::interval),
        Duration.ofSeconds(flags.number("auth-token-ttl", 300, 1, Integer.MAX_VALUE)),
        (int)
            flags.number(
                flags.has(learners) ? learners : "experimental-" + learners,
                1,
                0,
                Integer.MAX_VALUE));
  }

  /// Without a quota, the memory of the node is the limit.
  private static long quotaBytes(FlagValues flags) throws ClusterException {
    return flags.text("quota-backend-bytes", "0").matches("0|-[0-9]+")
        ? Long.MAX_VALUE
        : flags.number("quota-backend-bytes", 0, 1, Long.MAX_VALUE);
  }

  private static Retention retention(FlagValues flags) throws ClusterException {
    String mode =
        flags.parse(
            "auto-compaction-mode", "periodic", it -> Options.oneOf(it, "periodic", "revision"));
    return flags.parse(
        "auto-compaction-retention",
        "0",
        text -> {
          if (text.matches("0(ms|s|m|h)?")) {
            return new Retention.Unlimited();
          }
          boolean isNumber = text.matches("[0-9]{1,18}");
          if (mode.equals("periodic")) {
            return new Retention.Period(span(isNumber ? text + "h" : text));
          }
          if (!isNumber) {
            throw new IllegalArgumentException("'" + text + "' is not a number of revisions");
          }
          return new Retention.Revisions(Long.parseLong(text));
        });
  }

  /// A configuration file has an interval in nanoseconds.
  private static Duration interval(String text) {
    return span(text.matches("[0-9]{10,18}") ? Long.parseLong(text) / 1_000_000_000 + "s" : text);
  }

  /// Reads a span of time as Go writes it, such as `1h30m`.
  private static Duration span(String text) {
    Matcher parts = SPAN.matcher(text);
    Duration sum = Duration.ZERO;
    int end = 0;
    while (parts.find() && parts.start() == end) {
      sum = sum.plusMillis(Durations.micros(parts.group(1), parts.group(2)) / 1_000);
      end = parts.end();
    }
    if (end < text.length() || sum.toSeconds() < 1) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a time of a second or more, such as 72h or 30m");
    }
    return sum;
  }
}
