/// Clusters whose nodes are processes of this machine.
///
/// ```
/// ClusterPlan -> ClusterClaim -> LocalCluster -> NodeProcess -> the operating system
///                     |               |   +----> ClusterMembers, ClusterLinks
///              ClusterRegistry   ClusterDirectory   cluster.json, logs, the nodes' data
/// ```
///
/// Read `LocalCluster` first: it starts, observes and ends a cluster. `ListedNodes` keeps
/// `cluster.json` in line with its processes. `ClusterMembers` adds and removes nodes,
/// `ClusterLinks` cuts links, and `MachineFaultsClient` injects faults into the disk and the clock
/// of a node. `ClusterClaim` reserves a name, a directory and ports. `NodeProcess` is one node with
/// its process.
///
/// The `FaultKeeper` of a cluster runs the `FaultRequests` of other processes, and ends
/// `TimedFaults`. Nodes end timed faults of their links themselves.
///
/// The package `directory` has the files of a cluster, `process` has identities and signals, and
/// `observed` asks the nodes for their state. These packages start `raftctl node` as a program, and
/// never import the node.
@NullMarked
package io.raftctl.lab.cluster;

import org.jspecify.annotations.NullMarked;
