package io.raftctl.server.grpc;

import io.raftctl.api.EtcdError;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.service.Background;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Serves clients that require a leader, as in etcd. While this node knows no leader, their calls
/// are refused. Their streams end when it has known none for some time. The clients then ask
/// another node. A node whose disk has stalled counts as one without a leader, because it gets no
/// new entries. Any thread may call.
///
/// Until a node has caught up after its start, the calls wait for a leader instead. So watches
/// outlast a restart of all members, as they do in etcd.
public final class LeaderRequirement {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Streams end after this many checks in a row without a leader. Most elections take less time.
  private static final int CHECKS_WITHOUT_LEADER_MAX = 3;

  private static final Duration BLOCKED_MAX = Duration.ofSeconds(3);

  private final Node node;
  private final Set<ReplyStream<?>> streams = ConcurrentHashMap.newKeySet();
  private int checksWithoutLeader;

  public LeaderRequirement(Node node, Background background) {
    this.node = node;
    background.every(INTERVAL, this::endStreamsWithoutLeader);
  }

  public void check() {
    if (hasLostLeader()) {
      throw new RequestException(EtcdError.NO_LEADER);
    }
  }

  private boolean hasLostLeader() {
    NodeStatus now = node.status();
    // The only member has nobody to whom its clients could turn.
    boolean isCutOff =
        node.blockedFor().compareTo(BLOCKED_MAX) > 0 && now.members().members().size() > 1;
    return node.lifecycle().hasCaughtUp() && (now.leader() == null || isCutOff);
  }

  public void add(ReplyStream<?> stream) {
    streams.add(stream);
  }

  public void remove(ReplyStream<?> stream) {
    streams.remove(stream);
  }

  private void endStreamsWithoutLeader() {
    checksWithoutLeader = hasLostLeader() ? checksWithoutLeader + 1 : 0;
    if (checksWithoutLeader >= CHECKS_WITHOUT_LEADER_MAX) {
      for (ReplyStream<?> stream : streams) {
        stream.end(new RequestException(EtcdError.NO_LEADER));
      }
    }
  }
}
