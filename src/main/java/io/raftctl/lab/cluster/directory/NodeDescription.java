package io.raftctl.lab.cluster.directory;

import io.raftctl.system.process.ProcessIdentity;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// One node of a local cluster in `cluster.json`.
///
/// @param address HOST:PORT for clients and peers
/// @param http HOST:PORT for operators
/// @param process the process of the node; null if the node is stopped
/// @param data its data directory
/// @param log the file with the output of its processes
public record NodeDescription(
    String id,
    String address,
    String http,
    @Nullable ProcessIdentity process,
    Path data,
    Path log) {
  /// A new node with ports of this block.
  ///
  /// @param index the place in the block, from 0
  public static NodeDescription in(ClusterDirectory directory, String id, Ports ports, int index) {
    return new NodeDescription(
        id,
        Ports.HOST + ":" + ports.client(index),
        Ports.HOST + ":" + ports.http(index),
        null,
        directory.data(id),
        directory.log(id));
  }

  /// The port for clients and peers.
  public int port() {
    return port(address);
  }

  /// The port for operators.
  int httpPort() {
    return port(http);
  }

  /// @param place an address that ends with `:PORT`
  static int port(String place) {
    return Integer.parseInt(place.substring(place.lastIndexOf(':') + 1));
  }

  public NodeDescription withProcess(@Nullable ProcessIdentity changed) {
    return new NodeDescription(id, address, http, changed, data, log);
  }

  public boolean running() {
    return process != null && process.alive();
  }
}
