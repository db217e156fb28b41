package io.raftctl.service.packets;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;

/// Drops packets by a table of nftables. `nft -f` makes all changes of its input in one
/// transaction.
final class NftFirewall implements Firewall {
  private final FilterCommand tool;
  private final String program;

  NftFirewall(FilterCommand tool, String program) {
    this.tool = tool;
    this.program = program;
  }

  @Override
  public void block(String name, List<InetAddress> peers, int adminPort) {
    // The priority is before that of ordinary filters, so their rules do not see dropped packets.
    String script =
        """
        %1$s
        table inet %2$s {
          chain input {
            type filter hook input priority -200; policy accept;
            tcp dport %3$d accept
            %4$s
          }
          chain output {
            type filter hook output priority -200; policy accept;
            tcp sport %3$d accept
            %5$s
          }
        }
        """
            .formatted(
                removal(name), name, adminPort, drops("saddr", peers), drops("daddr", peers));
    tool.run(script, program, "-f", "-");
  }

  @Override
  public void release(String name) {
    tool.run(removal(name), program, "-f", "-");
  }

  /// Adds the table first, because deleting a missing table is an error.
  private static String removal(String name) {
    return "add table inet %1$s\ndelete table inet %1$s\n".formatted(name);
  }

  private static String drops(String field, List<InetAddress> peers) {
    return peers.stream().map(peer -> drop(field, peer)).collect(Collectors.joining("\n    "));
  }

  private static String drop(String field, InetAddress peer) {
    String family = peer instanceof Inet4Address ? "ip" : "ip6";
    return "%s %s %s drop".formatted(family, field, peer.getHostAddress());
  }
}
