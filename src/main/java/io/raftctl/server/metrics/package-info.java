/// The metrics of a node, in the text format of Prometheus.
///
/// [NodeMetrics] has raftctl's own metrics, and [EtcdMetrics] has those that the tools for etcd
/// use. Both add rows to a [MetricTable].
@NullMarked
package io.raftctl.server.metrics;

import org.jspecify.annotations.NullMarked;
