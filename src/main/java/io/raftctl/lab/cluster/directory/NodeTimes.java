package io.raftctl.lab.cluster.directory;

import java.util.List;
import java.util.Map;

/// The election timeout and the heartbeat of all nodes of a cluster, in the form of the options of
/// `raftctl node`. If the nodes had different election timeouts, lease reads could return old data.
/// So the values of the start count for every node that a later session starts.
public record NodeTimes(String electionTimeout, String heartbeat) {
  /// For a slow cluster, whose times follow from its speed, and for one whose `cluster.json` is
  /// lost.
  public static final NodeTimes UNKNOWN = new NodeTimes("", "");

  // The defaults of `raftctl node`.
  public static final int ELECTION_MILLIS = 300;
  public static final int HEARTBEAT_MILLIS = 75;

  /// The variables of the user, or else the defaults.
  public static NodeTimes of(Map<String, String> environment) {
    return new NodeTimes(
        value(environment, "RAFTCTL_ELECTION_TIMEOUT", ELECTION_MILLIS),
        value(environment, "RAFTCTL_HEARTBEAT", HEARTBEAT_MILLIS));
  }

  private static String value(Map<String, String> environment, String variable, int millis) {
    String value = environment.getOrDefault(variable, "");
    return value.isEmpty() ? millis + "ms" : value;
  }

  boolean known() {
    return !electionTimeout.isEmpty() && !heartbeat.isEmpty();
  }

  List<String> options() {
    return known()
        ? List.of("--election-timeout=" + electionTimeout, "--heartbeat=" + heartbeat)
        : List.of();
  }
}
