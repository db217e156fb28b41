package io.raftctl.service.packets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.service.packets.PacketFilter.Peer;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Blocks packets with programs that fail or hang. They are scripts in a folder of the test, and
/// change only files there.
class FakeIptablesTest {
  @TempDir private Path folder;
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private volatile List<Peer> peers = List.of(peer("2", "198.51.100.2"), peer("3", "2001:db8::3"));

  private FilterCommand tool(Duration timeout) {
    return new FilterCommand(List.of(), List.of(folder.toString()), timeout);
  }

  private void program(String name, String script) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /// The programs keep the last rules in a file, and fail while another file exists.
  private void programs(String family) throws IOException {
    program(
        family + "-restore",
        "[ ! -e %1$s/FAMILY-broken ] || { echo broken >&2; exit 1; }; cat >%1$s/FAMILY"
            .formatted(folder)
            .replace("FAMILY", family));
    program(
        family + "-save",
        "if grep -q DROP %s/%s 2>/dev/null; then echo ':test - [0:0]'; fi"
            .formatted(folder, family));
  }

  private boolean drops(String family) throws IOException {
    return Files.readString(folder.resolve(family)).contains("-j DROP");
  }

  private static Peer peer(String id, String host) {
    return new Peer(new NodeId(id), new Address(host, 8080), true);
  }

  @Test
  void errorMessagesAreEnglish() throws Exception {
    program("iptables", "echo $LC_ALL");
    FilterCommand tool = tool(Duration.ofSeconds(20));
    assertThat(tool.run("", tool.path("iptables"))).isEqualTo("C\n");
  }

  /// Blocks the packets of `peers` with both families.
  private PacketFilter block() throws Exception {
    programs("iptables");
    programs("ip6tables");
    PacketFilter filter =
        new PacketFilter(
            tool(Duration.ofSeconds(20)),
            "test",
            () -> peers,
            9090,
            host -> new InetAddress[] {InetAddress.ofLiteral(host)},
            lines::add);
    filter.block();
    assertThat(List.of(drops("iptables"), drops("ip6tables"))).containsExactly(true, true);
    return filter;
  }

  @Test
  void blockStandsIfOneOfTheFamiliesCannotBeReleased() throws Exception {
    PacketFilter filter = block();

    Path broken = Files.createFile(folder.resolve("ip6tables-broken"));
    assertThatThrownBy(filter::unblock)
        .hasMessage("cannot change the packet filter: ip6tables-restore: broken");
    Await.until("packets of IPv4 are dropped again", () -> drops("iptables"));

    Files.delete(broken);
    filter.unblock();
    assertThat(List.of(drops("iptables"), drops("ip6tables"))).containsExactly(false, false);
  }

  /// The new rules of IPv4 are in place, and those of IPv6 are not.
  @Test
  void peerThatMovesBackAfterHalfAChangeIsBlockedAgain() throws Exception {
    PacketFilter filter = block();
    List<Peer> before = peers;
    Path broken = Files.createFile(folder.resolve("ip6tables-broken"));
    peers = List.of(peer("2", "198.51.100.7"), peer("3", "2001:db8::3"));
    Await.until(
        "it is unknown whether node 2 is blocked",
        () -> filter.unfiltered().equals(List.of(new NodeId("2"))));
    assertThat(Files.readString(folder.resolve("iptables"))).contains("198.51.100.7");

    peers = before;
    Await.until(
        "the old address is blocked again",
        () -> Files.readString(folder.resolve("iptables")).contains("198.51.100.2"));

    Files.delete(broken);
    Await.until("both are blocked", () -> filter.unfiltered().isEmpty());
    filter.unblock();
  }

  @Test
  void rulesOfAFormerPeerAreRemovedAfterAFailure() throws Exception {
    PacketFilter filter = block();
    Path broken = Files.createFile(folder.resolve("ip6tables-broken"));
    peers = List.of(peer("2", "198.51.100.2"));
    Await.until("the change fails", () -> !lines.isEmpty());
    assertThat(lines)
        .singleElement()
        .asString()
        .startsWith("cannot change the packet filter: ip6tables-restore: broken");

    Files.delete(broken);
    Await.until("packets of IPv6 pass", () -> !drops("ip6tables"));
    filter.unblock();
  }

  /// Its child keeps the output open.
  @Test
  void programThatHangsIsReported() throws Exception {
    program("nft", "sleep 60; true");
    assertThatThrownBy(() -> tool(Duration.ofSeconds(1)).run("", folder + "/nft"))
        .hasMessage("cannot change the packet filter: nft: it did not end within 1 seconds");
  }
}
