package io.raftctl.service;

import io.raftctl.api.EtcdError;
import io.raftctl.node.NodeStatus;
import java.time.Duration;

/// The ways into a node, with the differences that their clients rely on. All other rules are the
/// same for all of them.
///
/// | API | a node that does not lead | a learner | a transaction or write over etcd's limits |
/// |---|---|---|---|
/// | [#RAFTCTL] | names the leader | answers | is taken up to [Admission#commandBytesMax] |
/// | [#HTTP] | passes the request on | answers | is refused |
/// | [#ETCD] | passes the request on | refuses, except stale reads | is refused |
/// | [#FORWARDED] | names the leader | answers | is refused |
public enum ClientApi {
  /// `/v1`, the stream of commands, the first project's `Rpc`, and the operators' requests. Their
  /// clients find the leader and repeat requests themselves.
  RAFTCTL,

  /// `/kv`, etcd's JSON gateway `/v3`, and the node's own requests.
  HTTP,

  /// The services of etcd over gRPC. Their clients ask a voter if a learner refuses.
  ETCD,

  /// A request that another node has passed on, also in the relay. It is passed on only once.
  FORWARDED;

  boolean forwards() {
    return this == HTTP || this == ETCD;
  }

  /// For a stream, or a request that needs the leader. As in etcd, a learner refuses those.
  public void requireVoter(NodeStatus node) {
    if (this == ETCD && node.members().staysLearner(node.id())) {
      throw new RequestException(EtcdError.NOT_FOR_LEARNERS);
    }
  }

  /// The time limit of a request that names none. That of etcd is 7 seconds.
  Duration timeout() {
    return this == RAFTCTL ? Limits.TIMEOUT_DEFAULT : Duration.ofSeconds(7);
  }
}
