package io.raftctl.server.etcd;

import java.time.Duration;

/// The settings of HTTP/2 on a port.
///
/// @param pingInterval the silence after which the node pings, to find a client that has vanished
/// @param pingTimeout the time for the answer to that ping
/// @param clientPingIntervalMin a client that pings more often loses its connection
/// @param streamsMax the most calls that a connection may have at once
public record GrpcOptions(
    Duration pingInterval, Duration pingTimeout, Duration clientPingIntervalMin, int streamsMax) {
  /// Some clients of etcd have a call for each of their watches.
  public static final int STREAMS_MAX = 16_384;

  /// For the ports that other nodes use too.
  public static final GrpcOptions DEFAULT =
      new GrpcOptions(
          Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(5), STREAMS_MAX);
}
