package io.raftctl.service.packets;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;

/// Drops packets by a chain of iptables, at the beginning of INPUT and OUTPUT. `iptables-restore`
/// makes all changes for IPv4 in one transaction, then `ip6tables-restore` those for IPv6.
final class IptablesFirewall implements Firewall {
  private final FilterCommand tool;
  private final String folder;

  IptablesFirewall(FilterCommand tool, String folder) {
    this.tool = tool;
    this.folder = folder;
  }

  @Override
  public void block(String name, List<InetAddress> peers, int adminPort) {
    List<InetAddress> v4 = peers.stream().filter(Inet4Address.class::isInstance).toList();
    List<InetAddress> v6 = peers.stream().filter(it -> !(it instanceof Inet4Address)).toList();
    block("iptables", name, v4, adminPort);
    if (!v6.isEmpty() || !tool.path("ip6tables-save").isEmpty()) {
      block("ip6tables", name, v6, adminPort);
    }
  }

  private void block(String family, String name, List<InetAddress> peers, int adminPort) {
    if (peers.isEmpty()) {
      release(family, name);
      return;
    }
    StringBuilder script = new StringBuilder("*filter\n");
    script.append(unhook(saved(family), name));
    script.append(":%s - [0:0]\n".formatted(name)); // This creates or empties the chain.
    for (InetAddress peer : peers) {
      script.append(
          """
          -A %1$s -s %2$s -p tcp --dport %3$d -j RETURN
          -A %1$s -d %2$s -p tcp --sport %3$d -j RETURN
          -A %1$s -s %2$s -j DROP
          -A %1$s -d %2$s -j DROP
          """
              .formatted(name, peer.getHostAddress(), adminPort));
    }
    script.append("-I INPUT 1 -j %1$s\n-I OUTPUT 1 -j %1$s\nCOMMIT\n".formatted(name));
    restore(family, script.toString());
  }

  @Override
  public void release(String name) {
    try {
      release("iptables", name);
    } finally {
      if (!tool.path("ip6tables-save").isEmpty()) {
        release("ip6tables", name);
      }
    }
  }

  private void release(String family, String name) {
    String saved = saved(family);
    if (saved.contains(":" + name + " ")) {
      restore(
          family, "*filter\n%s-F %s\n-X %s\nCOMMIT\n".formatted(unhook(saved, name), name, name));
    }
  }

  /// The commands that remove the chain from INPUT and OUTPUT.
  private static String unhook(String saved, String name) {
    return saved
        .lines()
        .filter(line -> line.startsWith("-A ") && line.endsWith(" -j " + name))
        .map(line -> "-D" + line.substring(2) + "\n")
        .collect(Collectors.joining());
  }

  private String saved(String family) {
    return tool.run("", folder + "/" + family + "-save", "-t", "filter");
  }

  /// Waits for up to 3 seconds while another program changes the rules. That is less than the time
  /// limit of [FilterCommand], so the error names the reason.
  private void restore(String family, String script) {
    tool.run(script, folder + "/" + family + "-restore", "--noflush", "-w", "3");
  }
}
