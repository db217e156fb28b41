package io.raftctl.service.packets;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Blocking;
import io.raftctl.service.RequestException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// Cuts a node off by dropping the packets between it and its peers, with nftables or iptables.
///
/// The rules match only the addresses of peers. Clients on other machines therefore still reach the
/// node, and its operators' port stays open. The rules have a table or chain of their own, named
/// after the node, so exactly the added rules are removed. They would outlive the process, so a
/// node removes leftovers of an earlier run at its start.
///
/// A block follows changes of the peers: new ones, new addresses, and names that resolve to other
/// addresses. A peer whose name cannot be resolved does not make a block fail. The name is looked
/// up until it resolves; until then [#unfiltered] contains the peer, and the node has logged a line
/// about it. The caller also cuts the links inside the process, so no message reaches such a peer.
///
/// [#block] fails if a peer is on this machine. Nodes on one machine share addresses, so the
/// packets of one node cannot be told from those of another.
///
/// The methods wait for other programs and for name look-ups.
public final class PacketFilter {
  private static final Duration LOOK_UP_MAX = Duration.ofSeconds(1);
  private static final long FOLLOW_MILLIS = 500;

  /// Another node and its address. A node that has moved may appear twice.
  ///
  /// @param certain whether the settings or the Raft log have this address, and not only the node's
  ///   own report
  public record Peer(NodeId id, Address address, boolean certain) {}

  private final FilterCommand tool;
  private final String name;
  private final Supplier<? extends List<Peer>> peers;
  private final int adminPort;
  private final HostAddresses.Lookup lookup;
  private final Consumer<String> log;
  private @Nullable Block standing; // Guarded by this.
  private volatile SortedMap<NodeId, String> unfiltered =
      new TreeMap<>(); // Never changed, only replaced.

  /// @param peers called again and again during a block; must not wait
  /// @param adminPort the TCP port of this node that stays reachable
  /// @param log takes a line about each peer whose packets cannot be dropped yet
  public PacketFilter(
      String cluster,
      NodeId self,
      Supplier<? extends List<Peer>> peers,
      int adminPort,
      Consumer<String> log) {
    this(
        new FilterCommand(List.of()),
        name(cluster, self, adminPort),
        peers,
        adminPort,
        InetAddress::getAllByName,
        log);
  }

  PacketFilter(
      FilterCommand tool,
      String name,
      Supplier<? extends List<Peer>> peers,
      int adminPort,
      HostAddresses.Lookup lookup,
      Consumer<String> log) {
    this.tool = tool;
    this.name = name;
    this.peers = peers;
    this.adminPort = adminPort;
    this.lookup = lookup;
    this.log = log;
  }

  /// The name of the table or chain. iptables allows 28 characters, nftables neither dots nor minus
  /// signs.
  static String name(String cluster, NodeId self, int adminPort) {
    CRC32 checksum = new CRC32();
    checksum.update((cluster + "/" + self + "/" + adminPort).getBytes(StandardCharsets.UTF_8));
    String id = self.value().replaceAll("[^A-Za-z0-9]", "_");
    return "raftctl_%s_%08x"
        .formatted(id.substring(0, Math.min(10, id.length())), checksum.getValue());
  }

  /// One block, from its first rule to its removal.
  private final class Block {
    private final Firewall firewall;

    /// Ends the thread that follows changes of the peers.
    private final Runnable stopFollowing;

    /// The addresses whose packets are certainly dropped. Guarded by the filter.
    private List<InetAddress> dropped;

    /// The reason why the last change of the addresses failed, or empty. Then the rules may be the
    /// old ones, the new ones, or some of both. Guarded by the filter.
    private String trouble = "";

    Block(Firewall firewall, HostAddresses names, List<InetAddress> dropped) {
      this.firewall = firewall;
      this.dropped = dropped;
      this.stopFollowing =
          Blocking.repeat("packets", FOLLOW_MILLIS, () -> keepUp(this, resolvePeers(names)));
    }
  }

  /// Drops the packets from now on. Changes nothing if they are dropped already.
  public synchronized void block() {
    if (standing != null) {
      return;
    }
    HostAddresses names = new HostAddresses(lookup);
    FilteredHosts targets = resolvePeers(names);
    requireRemote(targets);
    Block block = new Block(begin(targets.addresses()), names, targets.addresses());
    standing = block;
    logChanges(targets, block);
  }

  private FilteredHosts resolvePeers(HostAddresses names) {
    List<Peer> now = peers.get();
    names.ask(now.stream().map(peer -> peer.address().host()).distinct().toList(), LOOK_UP_MAX);
    return FilteredHosts.of(now, names);
  }

  private static void requireRemote(FilteredHosts targets) {
    if (!targets.local().isEmpty()) {
      NodeId peer = targets.local().firstKey();
      throw new RequestException(
          ErrorCode.UNAVAILABLE,
          "cannot block packets: node %s is on this machine, at %s"
              .formatted(peer, targets.local().get(peer)),
          "start nodes that share a machine without --packets");
    }
  }

  /// Uses the first program that can block.
  private Firewall begin(List<InetAddress> addresses) {
    RequestException first = null;
    for (Firewall firewall : firewalls()) {
      try {
        firewall.block(name, addresses, adminPort);
        return firewall;
      } catch (RequestException e) {
        first = first == null ? e : first;
        takeBack(firewall);
      }
    }
    throw first != null ? first : missing();
  }

  private void takeBack(Firewall firewall) {
    try {
      firewall.release(name);
    } catch (RequestException e) {
      // A program that cannot remove rules could not add any either.
    }
  }

  private synchronized void keepUp(Block block, FilteredHosts targets) {
    if (standing != block) {
      return; // The block ended during the look-ups.
    }
    List<InetAddress> wanted = targets.addresses();
    String trouble = "";
    if (!wanted.equals(block.dropped) || !block.trouble.isEmpty()) {
      try {
        block.firewall.block(name, wanted, adminPort);
        block.dropped = wanted;
      } catch (RequestException e) {
        trouble = e.problem().line();
        block.dropped = block.dropped.stream().filter(wanted::contains).toList();
      }
    }
    if (!trouble.isEmpty() && !trouble.equals(block.trouble)) {
      log.accept(trouble);
    }
    block.trouble = trouble;
    logChanges(targets, block);
  }

  /// Writes one line whenever the packets of a peer begin or cease to pass.
  private void logChanges(FilteredHosts targets, Block block) {
    SortedMap<NodeId, String> before = unfiltered;
    SortedMap<NodeId, String> now = targets.open(block.dropped);
    unfiltered = now;
    for (Map.Entry<NodeId, String> peer : now.entrySet()) {
      if (!peer.getValue().equals(before.get(peer.getKey()))) {
        log.accept(
            "packets of node %s are not dropped: %s; the link is cut inside the process"
                .formatted(peer.getKey(), peer.getValue()));
      }
    }
    for (FilteredHosts.PeerHost dropped : targets.remote().values()) {
      NodeId peer = dropped.peer();
      if (before.containsKey(peer) && !now.containsKey(peer)) {
        String text = dropped.address().getHostAddress();
        log.accept("packets of node %s at %s are dropped now, too".formatted(peer, text));
      }
    }
  }

  /// The peers whose packets pass in spite of a block. Never waits.
  public List<NodeId> unfiltered() {
    return List.copyOf(unfiltered.keySet());
  }

  /// Lets all packets pass again. If this fails, the block stands.
  public synchronized void unblock() {
    Block block = standing;
    if (block != null) {
      try {
        block.firewall.release(name);
      } catch (RequestException e) {
        block.dropped = List.of(); // Some rules may be gone, so #keepUp adds all of them again.
        throw e;
      }
      end(block);
    }
  }

  private void end(Block block) {
    block.stopFollowing.run();
    standing = null;
    unfiltered = new TreeMap<>();
  }

  /// Removes the rules of this run and of an earlier run of this node.
  public synchronized void clear() {
    if (standing != null) {
      end(standing);
    }
    List<Firewall> firewalls = firewalls();
    List<RequestException> failures = new ArrayList<>();
    for (Firewall firewall : firewalls) {
      try {
        firewall.release(name);
      } catch (RequestException e) {
        failures.add(e);
      }
    }
    if (failures.size() == firewalls.size()) {
      throw failures.isEmpty() ? missing() : failures.getLast();
    }
  }

  private List<Firewall> firewalls() {
    List<Firewall> found = new ArrayList<>();
    String nft = tool.path("nft");
    if (!nft.isEmpty()) {
      found.add(new NftFirewall(tool, nft));
    }
    String iptables = tool.path("iptables-restore");
    if (!iptables.isEmpty()) {
      found.add(new IptablesFirewall(tool, String.valueOf(Path.of(iptables).getParent())));
    }
    return found;
  }

  private static RequestException missing() {

    return new RequestException(
        ErrorCode.UNAVAILABLE,
        "packets cannot be blocked: neither nft nor iptables is installed",
        "install nftables, or start the node without --packets");
  }
}
