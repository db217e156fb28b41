package io.raftctl.cli.etcd;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.CommandSize;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.Options;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.Passwords;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.NodeTls;
import io.raftctl.server.etcd.ClientApiOptions;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.etcd.GrpcOptions;
import io.raftctl.server.etcd.file.RestoredDirectory;
import io.raftctl.service.Logins;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.lifecycle.InitialMembers;
import io.raftctl.service.store.Retention;
import io.raftctl.store.request.RequestRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Converts the values of etcd's flags to the settings of a node, with the defaults of etcd.
final class FlagSettings {
  /// The name of a member without `--name`.
  static final String NAME = "default";

  static final String CLIENT_URL = "http://localhost:2379";
  static final String PEER_URL = "http://localhost:2380";
  private static final Address ANY_PORT = new Address("127.0.0.1", 0);

  /// As in etcd, an election needs several lost heartbeats.
  private static final int HEARTBEATS_IN_AN_ELECTION_MIN = 5;

  private static final int HEARTBEAT_MILLIS_MIN = 5;
  private static final int ELECTION_MILLIS_MAX = 50_000;
  private static final int OPERATIONS_MAX = 10_000;

  private static final long SNAPSHOT_BYTES = 64 << 20;

  private static final Pattern SPAN =
      Pattern.compile("([0-9]+\\.?[0-9]*|\\.[0-9]+)(ns|[uµμ]s|ms|s|m|h)");

  private static final Pattern LOGIN_TIME = Pattern.compile("(?:.*,)?ttl=([^,]*).*");

  private FlagSettings() {}

  /// @param directory the current directory
  /// @param log receives lines about certificates, and about unused data
  /// @throws ClusterException if a value is wrong, a file is unusable, or the node cannot join its
  ///   cluster
  static NodeSettings of(FlagValues flags, Path directory, NodeLog log) {
    long heartbeat =
        flags.number("heartbeat-interval", 100, HEARTBEAT_MILLIS_MIN, ELECTION_MILLIS_MAX);
    long election =
        flags.number(
            "election-timeout",
            1000,
            HEARTBEATS_IN_AN_ELECTION_MIN * HEARTBEAT_MILLIS_MIN,
            ELECTION_MILLIS_MAX);
    if (election < HEARTBEATS_IN_AN_ELECTION_MIN * heartbeat) {
      throw ClusterException.usage(
          "--election-timeout (%d) must be at least %d times --heartbeat-interval (%d)"
              .formatted(election, HEARTBEATS_IN_AN_ELECTION_MIN, heartbeat),
          "");
    }
    Path data = directory.resolve(flags.text("data-dir", flags.text("name", NAME) + ".etcd"));
    Path logs = directory.resolve(flags.text("wal-dir", data.resolve("member/wal").toString()));
    TlsFlags files = new TlsFlags(flags, directory, data, log::warn);
    List<EtcdUrl> advertised = ListedMembers.ownUrls(flags);
    List<EtcdUrl> ports = portsForMembers(flags, advertised);
    EtcdSettings etcd = etcd(flags, files, ports.stream().skip(1).map(EtcdUrl::address).toList());
    EtcdUrl listen = ports.getFirst();
    NodeTls tls =
        files.ofMembers(listen, Stream.concat(advertised.stream(), ports.stream()).toList());
    ClientCredentials credentials = ClientCredentials.of(tls == null ? null : tls.outgoing());
    MemberDirectory folders = new MemberDirectory(new RestoredDirectory(data, logs));
    InitialMembers member = new MemberStart(flags, advertised, credentials, folders, log).members();
    Path folder = folders.data();
    if (!folder.equals(data) && MemberDirectory.isBegun(data)) {
      log.warn("uses the data in %s, and not the other data in %s".formatted(folder, data));
    }
    return new NodeSettings(
        member.cluster(),
        member.id(),
        new NodeSettings.Network(listen.address(), ANY_PORT, member.peers(), member.join(), tls),
        new NodeSettings.Timing(
            Duration.ofMillis(election), Duration.ofMillis(heartbeat), Duration.ZERO),
        new NodeSettings.Experiments(false, false, false),
        folder,
        SNAPSHOT_BYTES,
        null,
        etcd,
        flags.isOn("rejoin"),
        /* bootstrapsWithMajority= */ true);
  }

  /// The URLs on which the node listens for members. The first is the one that they connect to.
  private static List<EtcdUrl> portsForMembers(FlagValues flags, List<EtcdUrl> advertised) {
    List<EtcdUrl> ports = new ArrayList<>(flags.urls("listen-peer-urls", PEER_URL));
    if (ports.isEmpty() || advertised.isEmpty()) {
      throw ClusterException.usage(
          "raftctl does not support Unix sockets between members", "use http:// or https://");
    }
    ports.sort(
        Comparator.comparing((EtcdUrl url) -> url.isTls() != advertised.getFirst().isTls())
            .thenComparing(url -> !url.isAmong(advertised))
            .thenComparing(url -> url.address().isLoopback()));
    boolean isTls = ports.getFirst().isTls();
    if (ports.removeIf(url -> url.isTls() != isTls)) {
      flags.log().accept("--listen-peer-urls mixes http and https, so only " + ports + " are used");
    }
    return ports;
  }

  private static EtcdSettings etcd(FlagValues flags, TlsFlags files, List<Address> members) {
    if (flags.has("listen-client-urls") && !flags.has("advertise-client-urls")) {
      throw ClusterException.usage(
          "--listen-client-urls needs --advertise-client-urls",
          "name the URLs at which clients reach this member");
    }
    List<String> advertised =
        flags.urls("advertise-client-urls", CLIENT_URL).stream().map(EtcdUrl::toString).toList();
    List<EtcdUrl> clients = new ArrayList<>(flags.urls("listen-client-urls", CLIENT_URL));
    clients.addAll(flags.urls("listen-client-http-urls", ""));
    return new EtcdSettings(
        files.listeners(clients),
        members,
        files.listeners(flags.urls("listen-metrics-urls", "")),
        new MemberAttributes(flags.text("name", NAME), advertised),
        (int) flags.number("max-txn-ops", RequestRules.OPERATIONS_MAX, 1, OPERATIONS_MAX),
        (int)
            flags.number(
                "max-request-bytes", CommandSize.DEFAULT_BYTES_MAX, 1, CommandSize.BYTES_MAX),
        Quota.of(flags).bytes(),
        Long.MAX_VALUE,
        retention(flags),
        flags.parse(flags.nameOf("watch-progress-notify-interval"), "0", FlagSettings::interval),
        loginLifetime(flags),
        flags.isOn("client-cert-auth"),
        learnersMax(flags),
        api(flags));
  }

  private static ClientApiOptions api(FlagValues flags) {
    Duration interval = flags.parse("grpc-keepalive-interval", "2h", FlagSettings::time);
    Duration timeout = flags.parse("grpc-keepalive-timeout", "20s", FlagSettings::time);
    // As in etcd, both have their defaults if one is 0.
    boolean isSet = interval.isPositive() && timeout.isPositive();
    long streams = flags.number("max-concurrent-streams", 0, 0, Long.MAX_VALUE);
    GrpcOptions grpc =
        new GrpcOptions(
            isSet ? atLeast(Duration.ofSeconds(1), interval) : Duration.ofHours(2),
            isSet ? timeout : Duration.ofSeconds(20),
            flags.parse("grpc-keepalive-min-time", "5s", FlagSettings::time),
            streams == 0
                ? GrpcOptions.STREAMS_MAX
                : (int) Math.min(streams, GrpcOptions.STREAMS_MAX));
    return new ClientApiOptions(
        grpc,
        !flags.has("enable-grpc-gateway") || flags.isOn("enable-grpc-gateway"),
        flags.list("cors"),
        passwordCost(flags));
  }

  /// As in etcd, a cost that bcrypt does not have stands for the default.
  private static int passwordCost(FlagValues flags) {
    long cost = flags.number("bcrypt-cost", Passwords.COST_DEFAULT, 0, Long.MAX_VALUE);
    return cost >= 4 && cost <= 31 ? (int) cost : Passwords.COST_DEFAULT;
  }

  private static int learnersMax(FlagValues flags) {
    String flag = flags.nameOf("max-learners");
    return (int) flags.number(flag, flags.has(flag) ? 0 : 1, 0, Integer.MAX_VALUE);
  }

  /// raftctl signs logins with its own key, so only the `ttl` of a JSON Web Token counts.
  private static Logins.Lifetime loginLifetime(FlagValues flags) {
    Duration idle = Duration.ofSeconds(flags.number("auth-token-ttl", 300, 1, Integer.MAX_VALUE));
    return flags.parse(
        "auth-token",
        "simple",
        text -> {
          Matcher time = LOGIN_TIME.matcher(text);
          Duration fixed = time.matches() ? span(time.group(1)) : Duration.ZERO;
          return text.startsWith("jwt")
              ? new Logins.Lifetime(fixed.isZero() ? idle : fixed, false)
              : new Logins.Lifetime(idle, true);
        });
  }

  private static Retention retention(FlagValues flags) {
    String mode =
        flags.parse(
            "auto-compaction-mode", "periodic", it -> Options.oneOf(it, "periodic", "revision"));
    boolean isPeriodic = mode.equals("periodic");
    return flags.parse(
        "auto-compaction-retention",
        "0",
        text -> {
          // As in etcd, a time in place of a number of revisions counts in nanoseconds.
          Duration time = span(text.matches("[0-9]+") ? text + (isPeriodic ? "h" : "ns") : text);
          if (time.isZero()) {
            return new Retention.Unlimited();
          }
          return isPeriodic
              ? new Retention.Period(atLeast(Duration.ofSeconds(1), time))
              : new Retention.Revisions(time.toNanos());
        });
  }

  /// A configuration file has a time in nanoseconds. As in etcd, a negative one counts as none.
  private static Duration time(String text) {
    return text.startsWith("-") ? Duration.ZERO : span(text.matches("[0-9]+") ? text + "ns" : text);
  }

  /// The limits are those of etcd.
  private static Duration interval(String text) {
    Duration given = time(text);
    return given.isZero() ? Duration.ofMinutes(10) : atLeast(Duration.ofMillis(100), given);
  }

  private static Duration atLeast(Duration min, Duration time) {
    return time.compareTo(min) < 0 ? min : time;
  }

  /// Reads a span of time as Go writes it, such as `1h30m`.
  private static Duration span(String text) {
    Matcher parts = SPAN.matcher(text);
    double nanos = 0;
    int end = 0;
    while (parts.find() && parts.start() == end) {
      double unit =
          switch (parts.group(2)) {
            case "h" -> 3600e9;
            case "m" -> 60e9;
            case "s" -> 1e9;
            case "ms" -> 1e6;
            case "ns" -> 1;
            default -> 1e3;
          };
      nanos += Double.parseDouble(parts.group(1)) * unit;
      end = parts.end();
    }
    if (end < text.length() && !text.equals("0")) {
      throw new IllegalArgumentException("'" + text + "' is not a time, such as 72h or 30m");
    }
    return Duration.ofNanos(Math.round(nanos));
  }
}
