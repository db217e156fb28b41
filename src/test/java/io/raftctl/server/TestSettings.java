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
        listen,
        http,
        peers,
        join,
        data,
        electionTimeout,
        heartbeat,
        Duration.ZERO,
        false,
        faults,
        packets,
        snapshotBytes,
        readyFile,
        null,
        EtcdSettings.DEFAULT,
        false);
  }

  public static NodeSettings withTls(NodeSettings base, NodeTls tls) {
    return with(base, base.paper(), tls, base.etcd());
  }

  public static NodeSettings withEtcd(NodeSettings base, EtcdSettings etcd) {
    return with(base, base.paper(), base.tls(), etcd);
  }

  public static NodeSettings withPaper(NodeSettings base, boolean isPaper) {
    return with(base, isPaper, base.tls(), base.etcd());
  }

  private static NodeSettings with(
      NodeSettings base, boolean isPaper, @Nullable NodeTls tls, EtcdSettings etcd) {
    return new NodeSettings(
        base.cluster(),
        base.id(),
        base.listen(),
        base.http(),
        base.peers(),
        base.join(),
        base.data(),
        base.electionTimeout(),
        base.heartbeat(),
        base.messageDelay(),
        isPaper,
        base.faults(),
        base.packets(),
        base.snapshotBytes(),
        base.readyFile(),
        tls,
        etcd,
        false);
  }
}
