package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.ClusterLinks;
import java.util.ArrayList;
import java.util.List;

/// Repeats changes of links, because a node may be busy and a message to it may be lost.
public final class RepeatedLinks {
  private record Direction(String from, String to) {
    @Override
    public String toString() {
      return from + ">" + to;
    }
  }

  private final ClusterLinks links;
  private final Repeater repeater;

  public RepeatedLinks(ClusterLinks links, Repeater repeater) {
    this.links = links;
    this.repeater = repeater;
  }

  /// Blocks all messages from each node of `from` to each node of `to`.
  void cut(List<String> from, List<String> to) {
    List<Direction> left = new ArrayList<>();
    from.forEach(sender -> to.forEach(receiver -> left.add(new Direction(sender, receiver))));
    repeater.send(() -> cutAndRemove(left));
  }

  private void cutAndRemove(List<Direction> left) {
    String failure = "";
    for (Direction link : List.copyOf(left)) {
      try {
        links.cut(List.of(link.from), List.of(link.to), false, null);
        left.remove(link);
      } catch (ClusterException e) {
        failure = e.getMessage();
      }
    }
    if (!left.isEmpty()) {
      throw ClusterException.unavailable(
          "cannot block the links " + left + ": " + failure, "see 'raftctl status'");
    }
  }

  public void heal() {
    repeater.send(links::heal);
  }

  long dropped() {
    return links.dropped();
  }
}
