package io.raftctl.lab.benchmark;

import io.raftctl.api.ClusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The results of one load on two clusters, in pairs. The runs alternate, so that other work on the
/// machine affects both clusters alike.
public record Comparison(List<LoadResult> own, List<LoadResult> other) {
  /// One run of the load on a cluster.
  @FunctionalInterface
  public interface Run {
    LoadResult run() throws InterruptedException;
  }

  /// @throws ClusterException if no request of a run succeeds, because a ratio would say nothing
  public static Comparison of(int pairs, Run own, Run other) throws InterruptedException {
    Comparison all = new Comparison(new ArrayList<>(), new ArrayList<>());
    for (int pair = 0; pair < pairs; pair++) {
      all.own.add(successful(own.run()));
      all.other.add(successful(other.run()));
    }
    return all;
  }

  private static LoadResult successful(LoadResult result) {
    if (result.done() == 0) {
      throw ClusterException.negative(
          "no request of a run succeeded", "check both clusters, or use a longer --time");
    }
    return result;
  }

  /// The requests a second of the own cluster divided by those of the other one, for each pair.
  public Spread ratio() {
    List<Integer> pairs = IntStream.range(0, own.size()).boxed().toList();
    return Spread.of(pairs, pair -> own.get(pair).perSecond() / other.get(pair).perSecond());
  }
}
