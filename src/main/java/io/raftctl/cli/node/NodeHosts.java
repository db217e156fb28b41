package io.raftctl.cli.node;

import io.raftctl.api.Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The host names and IP addresses in the certificate that a node issues for itself.
final class NodeHosts implements Supplier<List<String>> {
  /// Clients use these for a published port or a tunnel.
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

  private final List<String> fixed;
  private volatile @Nullable Supplier<Address> advertised;

  /// @param own the node's addresses. A wildcard stands for those of all interfaces
  /// @param further the hosts of `--tls-host`
  NodeHosts(List<Address> own, List<String> further) {
    Stream<String> ofNode =
        own.stream().flatMap(it -> it.isAnyHost() ? ofInterfaces() : Stream.of(it.host()));
    fixed =
        Stream.concat(ofNode, Stream.concat(further.stream(), LOOPBACK.stream()))
            .distinct()
            .toList();
  }

  private static Stream<String> ofInterfaces() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(it -> !it.isLoopbackAddress() && !it.isLinkLocalAddress())
          .map(it -> it.getHostAddress().replaceFirst("%.*", ""));
    } catch (SocketException e) {
      return Stream.empty(); // There is no interface.
    }
  }

  /// Adds the address at which others reach the running node. A joining node learns it from the
  /// log.
  void follow(Supplier<Address> address) {
    advertised = address;
  }

  @Override
  public List<String> get() {
    Supplier<Address> source = advertised;
    Address now = source == null ? null : source.get();
    return now == null || now.isAnyHost()
        ? fixed
        : Stream.concat(fixed.stream(), Stream.of(now.host())).distinct().toList();
  }
}
