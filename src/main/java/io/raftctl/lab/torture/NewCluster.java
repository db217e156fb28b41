package io.raftctl.lab.torture;

import io.raftctl.lab.cluster.LocalCluster;

/// A cluster that was started for this run. It is deleted at the end, unless a round did not pass.
public final class NewCluster extends LocalTarget {
  public NewCluster(LocalCluster cluster) {
    super(cluster, "torture-");
  }

  @Override
  public boolean ending() {
    return cluster.ending();
  }

  @Override
  public Evidence keep() {
    cluster.keep();
    return super.keep();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
