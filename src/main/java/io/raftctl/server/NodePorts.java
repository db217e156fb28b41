package io.raftctl.server;

import io.grpc.ServerServiceDefinition;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.NodeLog;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.etcd.GrpcOptions;
import io.raftctl.server.etcd.Listener;
import io.raftctl.server.http.HttpPort;
import io.raftctl.server.http.PortSniffer;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.Routes;
import io.raftctl.service.AccessControl;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.PeerService;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Opens the ports of a node: one for clients and nodes, those for clients only, those for
/// monitoring, and one for operators.
final class NodePorts {
  private final NodeSettings settings;
  private final RouteTable routes;
  private final IoThread io;
  private final Connections connections;
  private final NodeLog log;
  private final Consumer<Runnable> taken;

  /// @param taken receives the actions that close the ports
  NodePorts(
      NodeSettings settings,
      RouteTable routes,
      IoThread io,
      Connections connections,
      NodeLog log,
      Consumer<Runnable> taken) {
    this.settings = settings;
    this.routes = routes;
    this.io = io;
    this.connections = connections;
    this.log = log;
    this.taken = taken;
  }

  /// The rules of the port for clients and nodes, and of the one for operators.
  private AccessControl access() {
    NodeTls tls = settings.network().tls();
    boolean needsCredentials = tls != null && tls.mode() == NodeTls.Mode.REQUIRE;
    return new AccessControl(
        routes.services().assembled().identities(),
        new AccessControl.Port(
            needsCredentials,
            !settings.etcd().isOfEtcdCommand(),
            settings.etcd().certificatesNameUsers(),
            settings.etcd().isOfEtcdCommand(),
            this::isOfNode));
  }

  private boolean isOfNode(CertifiedName certificate) {
    return !certificate.nodes().isEmpty()
        || routes.served().members().entrySet().stream()
            .anyMatch(
                member -> certificate.isNode(member.getKey().value(), member.getValue().host()));
  }

  /// Opens the port for clients and nodes, which answers at once.
  ///
  /// @param refused called when a connection is refused because of TLS
  Address openForNodes(PeerService peers, Runnable refused) {
    PortTls tls =
        tls(refusal -> {
          refused.run();
          log.warn(refusal);
        });
    NodeTls own = settings.network().tls();
    if (own != null && own.hasTwoCertificates()) {
      tls.ignoreUse();
    }
    String option = option("--listen", "--listen-peer-urls");
    for (Address further : settings.etcd().members()) {
      var _ = open(peers, further, option, access(), tls);
    }
    return open(peers, settings.network().listen(), option, access(), tls);
  }

  /// Opens the ports for clients only. They answer HTTP/1.1 at once, and HTTP/2 once the node takes
  /// clients.
  List<Address> openForClients() {
    List<Listener> wanted = settings.etcd().clients();
    Map<Address, Address> open = new HashMap<>();
    for (Map.Entry<Address, List<Listener>> port : ports(wanted).entrySet()) {
      Address address = port.getKey();
      List<Listener> urls = port.getValue();
      String option = "--listen-client-urls";
      open.put(address, open(null, address, option, access(urls), tls(urls)));
    }
    return wanted.stream().map(Listener::address).map(open::get).toList();
  }

  /// The ports to open. As in etcd, one port can serve a URL with `http` and one with `https`.
  private static Map<Address, List<Listener>> ports(List<Listener> urls) {
    return urls.stream()
        .collect(Collectors.groupingBy(Listener::address, LinkedHashMap::new, Collectors.toList()));
  }

  /// @param peers takes the messages of other nodes; null on a port for clients only
  private Address open(
      @Nullable PeerService peers,
      Address address,
      String option,
      AccessControl allowed,
      PortTls tls) {
    try {
      boolean onlyMembers = peers != null && settings.etcd().isOfEtcdCommand();
      List<ServerServiceDefinition> grpc = routes.services().grpc(allowed, peers, onlyMembers);
      ClientPort port =
          ClientPort.bind(
              address,
              onlyMembers ? routes.forMembers(allowed) : routes.forClients(allowed),
              grpc,
              connections,
              io,
              tls,
              peers == null ? settings.etcd().api().grpc() : GrpcOptions.DEFAULT,
              peers == null ? routes.services().assembled().takesClients() : PortSniffer.AT_ONCE);
      taken.accept(port::close);
      return address.withPort(port.port());
    } catch (IOException e) {
      throw cannotListen(option, address, e);
    }
  }

  /// Opens the ports for monitoring, which answer at once.
  void openForMonitoring() {
    for (List<Listener> urls : ports(settings.etcd().monitoring()).values()) {
      Routes table = routes.forMonitoring(access(urls));
      open(table, urls.getFirst().address(), "--listen-metrics-urls", tls(urls)).start();
    }
  }

  /// Opens the port for operators, which answers only after [HttpPort#start].
  HttpPort openForOperators() {
    return open(routes.forOperators(access()), settings.network().http(), "--http", tls(log::warn));
  }

  private HttpPort open(Routes table, Address address, String option, PortTls tls) {
    try {

      HttpPort port = HttpPort.bind(Channels.resolve(address), table, connections, io, tls);
      taken.accept(port::close);
      return port;
    } catch (IOException e) {
      throw cannotListen(option, address, e);
    }
  }

  /// The rules of a port for clients only, or for monitoring.
  private AccessControl access(List<Listener> port) {
    boolean namesUsers = settings.etcd().certificatesNameUsers();
    return new AccessControl(
        routes.services().assembled().identities(),
        AccessControl.Port.forClients(
            needsCertificate(port), namesUsers, settings.etcd().isOfEtcdCommand()));
  }

  /// Whether each client of a port needs a certificate or a token. If the port also serves plain
  /// text, anybody can use it without one.
  private static boolean needsCertificate(List<Listener> port) {
    return port.stream().allMatch(Listener::needsCertificate);
  }

  private PortTls tls(List<Listener> port) {
    TlsIdentity identity =
        port.stream().flatMap(url -> Stream.ofNullable(url.identity())).findFirst().orElse(null);
    if (identity == null) {
      return PortTls.none(log::warn);
    }
    TlsProtocols protocols =
        port.stream().filter(url -> url.identity() != null).findFirst().orElseThrow().protocols();
    boolean alsoPlain = port.stream().anyMatch(url -> url.identity() == null);
    return PortTls.of(identity, needsCertificate(port), protocols, alsoPlain, log::warn);
  }

  /// @param refusals takes a line when a connection is refused, at a limited rate
  private PortTls tls(Consumer<String> refusals) {
    NodeTls wanted = settings.network().tls();
    if (wanted == null) {
      return PortTls.none(refusals);
    }
    boolean alsoPlain = wanted.mode() != NodeTls.Mode.REQUIRE;
    return PortTls.of(
        wanted.identity(), true, TlsProtocols.from(wanted.lowest()), alsoPlain, refusals);
  }

  /// The name of an option of `raftctl node` or of `raftctl etcd`, whichever has started this node.
  private String option(String ofNode, String ofEtcd) {
    return settings.etcd().isOfEtcdCommand() ? ofEtcd : ofNode;
  }

  private static ClusterException cannotListen(String option, Address address, IOException e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String reason = String.valueOf(cause.getMessage());
    String hint =
        cause instanceof UnknownHostException || reason.startsWith("Cannot assign")
            ? "give " + option + " an address of this host"
            : "choose another " + option + ", or stop the program that uses it";
    return ClusterException.local("cannot listen on %s (%s)".formatted(address, reason), hint);
  }
}
