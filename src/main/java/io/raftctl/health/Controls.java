package io.raftctl.health;

import java.util.List;

/// The way in which a user controls the nodes. Remedies name its commands.
public enum Controls {
  /// The nodes run on hosts, as under systemd.
  HOSTS(
      "Read the end of its log, and start it, as with 'systemctl start raftctl@%s'.",
      "Check that its host is up, that its process runs and gets CPU time, and that no firewall"
          + " drops its packets.",
      "Run 'raftctl unblock %s'."),
  /// The prompt of a local cluster.
  PROMPT("Type 'start %s'.", "If it is paused, type 'resume %s'.", "Type 'heal'."),
  /// A shell in the directory of a local cluster.
  SHELL(
      "Run 'raftctl start %s'.",
      "If it is paused, run 'raftctl resume %s'.", "Run 'raftctl heal'."),
  /// The web UI of a local cluster.
  PAGE(
      "Choose node %s, and press Start (K).",
      "If it is paused, choose node %s, and press Resume node (F).", "Press Heal all (H).");

  private final String ifEnded;
  private final String ifSilent;
  private final String ifBlocked;

  Controls(String ifEnded, String ifSilent, String ifBlocked) {
    this.ifEnded = ifEnded;
    this.ifSilent = ifSilent;
    this.ifBlocked = ifBlocked;
  }

  String ifEnded(String node) {
    return ifEnded.formatted(node);
  }

  String ifSilent(String node) {
    return ifSilent.formatted(node);
  }

  String ifBlocked(List<String> nodes) {
    return ifBlocked.formatted(String.join("', then 'raftctl unblock ", nodes));
  }
}
