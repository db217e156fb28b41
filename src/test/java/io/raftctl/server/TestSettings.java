package io.raftctl.server;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.EtcdSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Makes the settings of nodes for tests.
public final class TestSettings {
  private TestSettings() {}

  /// The settings of a node that delays no messages and uses no TLS.
  public static NodeSettings plain(
      String cluster,
      NodeId id,
      Address listen,
      Address http,
      SortedMap<NodeId, Address> peers,
      List<Address> join,
      Path data,
      Duration electionTimeout,
      Duration heartbeat,
      boolean faults,
      boolean packets,
      long snapshotBytes,
      @Nullable Path readyFile) {
    return new NodeSettings(
        cluster,
        id,
        new NodeSettings.Network(listen, http, peers, join, null),
        new NodeSettings.Timing(electionTimeout, heartbeat, Duration.ZERO),
        new NodeSettings.Experiments(false, faults, packets),
        data,
        snapshotBytes,
        readyFile,
        EtcdSettings.DEFAULT,
        false,
        false);
  }

  public static NodeSettings withTls(NodeSettings base, NodeTls tls) {
    return with(base, base.experiments().paper(), tls, base.etcd());
  }

  public static NodeSettings withEtcd(NodeSettings base, EtcdSettings etcd) {
    return with(base, base.experiments().paper(), base.network().tls(), etcd);
  }

  public static NodeSettings withPaper(NodeSettings base, boolean isPaper) {
    return with(base, isPaper, base.network().tls(), base.etcd());
  }

  private static NodeSettings with(
      NodeSettings base, boolean isPaper, @Nullable NodeTls tls, EtcdSettings etcd) {
    return new NodeSettings(
        base.cluster(),
        base.id(),
        new NodeSettings.Network(
            base.network().listen(),
            base.network().http(),
            base.network().peers(),
            base.network().join(),
            tls),
        new NodeSettings.Timing(
            base.timing().electionTimeout(),
            base.timing().heartbeat(),
            base.timing().messageDelay()),
        new NodeSettings.Experiments(
            isPaper, base.experiments().faults(), base.experiments().packets()),
        base.data(),
        base.snapshotBytes(),
        base.readyFile(),
        etcd,
        false,
        false);
  }
}
