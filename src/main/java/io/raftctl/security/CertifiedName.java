package io.raftctl.security;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/// The names for which a certificate was issued.
///
/// Certificates of `raftctl cert` name a node or a client, in a URI such as `urn:raftctl:node:2`.
/// Other certificates name hosts, or a client in their subject. A certificate that is not for
/// servers ([CertificateUse]) names a client, whichever hosts or nodes it lists.
///
/// @param nodes the ids of nodes; usually one at most
/// @param clients the names of clients; usually one at most
/// @param hosts names and addresses of hosts
/// @param roles the roles of a client; empty for one that may do everything
/// @param commonName that of the subject, which is the user while Auth is on; empty if there is
///   none
public record CertifiedName(
    List<String> nodes,
    List<String> clients,
    List<String> hosts,
    Set<ClientRole> roles,
    String commonName) {
  private static final String NODE = "urn:raftctl:node:";
  private static final String CLIENT = "urn:raftctl:client:";
  private static final String ROLE = "urn:raftctl:role:";

  /// A name as DNS has it. `*` stands for the first part. The last part is never a number (RFC
  /// 3696, section 2), so `10.0.0.300` is a mistyped IP address.
  private static final Pattern HOST =
      Pattern.compile("(\\*\\.)?([A-Za-z0-9_-]+\\.)*(?![0-9]+$)[A-Za-z0-9_-]+");

  // The types of alternative names in RFC 5280.
  private static final int DNS = 2;
  private static final int URI = 6;
  private static final int IP = 7;

  public CertifiedName {
    nodes = List.copyOf(nodes);
    clients = List.copyOf(clients);
    hosts = List.copyOf(hosts);
    roles = Set.copyOf(roles);
  }

  /// The names for a new certificate.
  public CertifiedName(
      List<String> nodes, List<String> clients, List<String> hosts, Set<ClientRole> roles) {
    this(nodes, clients, hosts, roles, "");
  }

  /// The names of a node.
  ///
  /// @throws IllegalArgumentException if one of the hosts is neither a name nor an IP address
  public static CertifiedName ofNode(String id, List<String> hosts) {
    for (String host : hosts) {
      if (!isHost(host)) {
        throw new IllegalArgumentException(
            "'" + host + "' is not a host; use a name or an IP address, without a port");
      }
    }
    return new CertifiedName(List.of(id), List.of(), hosts, Set.of());
  }

  /// The name of a client.
  ///
  /// @param roles empty to allow everything
  public static CertifiedName ofClient(String name, Set<ClientRole> roles) {
    return new CertifiedName(List.of(), List.of(name), List.of(), roles);
  }

  /// The nodes, clients and roles as URIs.
  List<String> uris() {
    return Stream.of(
            nodes.stream().map(NODE::concat),
            clients.stream().map(CLIENT::concat),
            roles.stream().sorted().map(role -> ROLE + role.text()))
        .flatMap(Function.identity())
        .toList();
  }

  /// Whether one of the hosts is this name, or has `*` in place of its first part.
  boolean covers(String name) {
    String plain = name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return hosts.contains(plain) || hosts.contains(plain.replaceFirst("^[^.]+\\.", "*."));
  }

  /// Whether the certificate has this very IPv4 address, or this very name.
  static boolean listsExactly(X509Certificate certificate, String host) {
    int type = host.matches("[0-9.]+|.*:.*") ? IP : DNS;
    return alternativeNames(certificate).stream()
        .anyMatch(name -> name.get(0).equals(type) && name.get(1).equals(host));
  }

  public static CertifiedName of(X509Certificate certificate) {
    return of(certificate, CertificateUse.SERVER.isAllowedBy(certificate));
  }

  /// @param mayBeOfNode false if the certificate names a client, whichever hosts or nodes it lists
  public static CertifiedName of(X509Certificate certificate, boolean mayBeOfNode) {
    List<String> nodes = new ArrayList<>();
    List<String> clients = new ArrayList<>();
    List<String> hosts = new ArrayList<>();
    Set<ClientRole> roles = new TreeSet<>();
    for (List<?> name : alternativeNames(certificate)) {
      String value = String.valueOf(name.get(1));
      switch ((Integer) name.get(0)) {
        case DNS -> hosts.add(value.toLowerCase(Locale.ROOT));
        case IP -> hosts.add(canonical(value));
        case URI -> {
          if (value.startsWith(NODE)) {
            nodes.add(value.substring(NODE.length()));
          } else if (value.startsWith(CLIENT)) {
            clients.add(value.substring(CLIENT.length()));
          } else if (value.startsWith(ROLE)) {
            roles.add(role(value.substring(ROLE.length())));
          }
        }
        default -> {}
      }
    }
    String subject = certificate.getSubjectX500Principal().getName();
    boolean isAuthority = certificate.getBasicConstraints() >= 0;
    if (nodes.isEmpty()
        && clients.isEmpty()
        && hosts.isEmpty()
        && !isAuthority
        && !subject.isEmpty()) {
      // Certificates of other authorities may name a client only in their subject.
      clients.add(subject);
    }
    if (!mayBeOfNode) {
      nodes.clear();
      if (clients.isEmpty()) {
        clients.add(subject.isEmpty() ? String.join(", ", hosts) : subject);
      }
    }
    return new CertifiedName(nodes, clients, hosts, roles, commonName(subject));
  }

  /// As in etcd, the last one counts if the subject has several.
  private static String commonName(String subject) {
    try {
      return new LdapName(subject)
          .getRdns().stream()
              .filter(part -> part.getType().equals("CN"))
              .map(part -> String.valueOf(part.getValue()))
              .reduce("", (_, last) -> last);
    } catch (InvalidNameException e) {
      return "";
    }
  }

  /// The role in a certificate. An unknown role, from a later release, only allows reads. It must
  /// not be ignored, because a client without any role may do everything.
  static ClientRole role(String text) {
    try {
      return ClientRole.of(text);
    } catch (IllegalArgumentException e) {
      return ClientRole.READ;
    }
  }

  private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null ? List.of() : names;
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  /// Whether the holder is this node. If a certificate names neither nodes nor clients, it is
  /// enough that it names the node's host.
  ///
  /// @param host the host of the node's address, a name or an IP address
  public boolean isNode(String id, String host) {
    if (!nodes.isEmpty() || !clients.isEmpty()) {
      return nodes.contains(id);
    }
    return namesHost(host);
  }

  /// Whether the certificate names this host. In the certificate, `*` stands for the first part of
  /// a name.
  boolean namesHost(String host) {
    String wanted = canonical(host);
    int dot = wanted.indexOf('.');
    return hosts.contains(wanted) || (dot > 0 && hosts.contains("*" + wanted.substring(dot)));
  }

  private static boolean isHost(String host) {
    try {
      var _ = InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException e) {
      return HOST.matcher(host).matches();
    }
  }

  /// The form in which hosts are compared. An IP address is converted to one standard form, a name
  /// to lower case.
  private static String canonical(String host) {
    try {
      return InetAddress.ofLiteral(host).getHostAddress();
    } catch (IllegalArgumentException e) {
      return host.toLowerCase(Locale.ROOT);
    }
  }

  /// Such as `node 2`, `client ann` or `host db1.example.org`.
  @Override
  public String toString() {
    if (!nodes.isEmpty()) {
      return "node " + String.join(", ", nodes);
    }
    if (!clients.isEmpty()) {
      return "client " + String.join(", ", clients);
    }
    return hosts.isEmpty() ? "an unnamed holder" : "host " + String.join(", ", hosts);
  }
}
