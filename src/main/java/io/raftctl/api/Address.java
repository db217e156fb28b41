package io.raftctl.api;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The address of a node, written as `HOST:PORT`, with an IPv6 host in brackets.
///
/// The host name is resolved anew for each connection, because the address behind a container's
/// name may change.
///
/// @param host a name or an IP address, without brackets
/// @param port 0 to 65535. To listen, 0 means any free port
public record Address(String host, int port) {
  private static final Pattern ENDPOINT =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+):[0-9]{1,5}");

  public Address {
    if (host.isEmpty()
        || host.chars().anyMatch(c -> c <= ' ' || c == '/' || c == ',' || c == '=')) {
      throw new IllegalArgumentException("'" + host + "' is not a host name");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not between 0 and 65535");
    }
  }

  /// @throws IllegalArgumentException if the text is not an address
  public static Address parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    String port = text.substring(colon + 1);
    if (host.isEmpty() || (host.contains(":") && !bracketed) || !port.matches("[0-9]{1,5}")) {
      throw new IllegalArgumentException(
          "'" + text + "' is not an address, such as 127.0.0.1:8080");
    }
    return new Address(
        bracketed ? host.substring(1, host.length() - 1) : host, Integer.parseInt(port));
  }

  /// Parses an address that a user has just given, and also refuses a mistyped IP address, such as
  /// `10.0.0.300`. [#parse] accepts it, because logs of earlier releases may contain one. Clients
  /// refuse the same addresses.
  ///
  /// @throws IllegalArgumentException if the text is not an address
  public static Address parseNew(String text) {
    Address address = parse(text);
    // Only the node's own host may know the name of a network interface, such as `%eth0`.
    if (!address.hasHostName() && literal(address.host.replaceFirst("%.*", "")).isEmpty()) {
      throw new IllegalArgumentException(
          "'" + address.host + "' is not an IP address, such as 127.0.0.1");
    }
    return address;
  }

  /// Parses an address that a client is to connect to. Its host must fit into a URL.
  ///
  /// @throws IllegalArgumentException if the text is no such address
  public static Address parseEndpoint(String text) {
    if (!ENDPOINT.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not HOST:PORT, such as 127.0.0.1:8080 or [::1]:8080");
    }
    int port = Integer.parseInt(text.substring(text.lastIndexOf(':') + 1));
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "'" + text + "' is not HOST:PORT with a port from 1 to 65535");
    }
    return parseNew(text);
  }

  /// The same for an address that a node names; null if it names none that a client can use.
  public static @Nullable Address endpointOrNull(@Nullable String text) {
    try {
      return text == null ? null : parseEndpoint(text);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /// The first address among URLs such as `http://10.0.0.1:2379` that a client can connect to.
  public static Optional<Address> ofFirstUrl(List<String> urls) {
    return urls.stream()
        .flatMap(url -> Stream.ofNullable(endpointOrNull(url.replaceAll("^https?://|/$", ""))))
        .findFirst();
  }

  /// Whether both addresses are equal, regardless of their spelling: upper case, `localhost`, or
  /// another form of an IP address. Names are not resolved, so two names of one host are different.
  public boolean isSameAs(Address other) {
    return port == other.port && plain(host).equals(plain(other.host));
  }

  /// Whether DNS decides which machine the host is.
  public boolean hasDnsName() {
    return literal(plain(host)).isEmpty();
  }

  private static String plain(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    return literal(name.equals("localhost") ? "127.0.0.1" : name)
        .map(InetAddress::getHostAddress)
        .orElse(name.endsWith(".") ? name.substring(0, name.length() - 1) : name);
  }

  /// The IP address that the host is; empty if it is a name.
  private static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// Whether this is `0.0.0.0` or `[::]`. A node can listen there, but a connection to it stays on
  /// the host where it begins.
  public boolean isAnyHost() {
    return literal(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /// Whether only this host reaches the address.
  public boolean isLoopback() {
    return host.equals("localhost")
        || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /// Whether the host is a name, and not meant as an IP address.
  public boolean hasHostName() {
    return !host.matches("[0-9.]+|.*:.*");
  }

  public Address withPort(int other) {
    return new Address(host, other);
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
