package io.raftctl.lab.cluster.directory;

/// Prepares the directory of a cluster before its nodes start.
@FunctionalInterface
public interface ClusterPreparation {
  ClusterPreparation NONE = _ -> {};

  void prepare(ClusterDescription cluster);
}
