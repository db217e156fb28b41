package io.raftctl.cli.etcd;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.file.RestoredDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The members at the first start of a node: those of `--initial-cluster`, or of a restore.
///
/// @param name that of this member
/// @param byName the URLs of each member. The nodes use only the first one
record ListedMembers(String name, SortedMap<String, List<EtcdUrl>> byName) {
  /// As in etcd, this list stands for this member alone, whatever its name is.
  private static final String DEFAULT = FlagSettings.NAME + "=" + FlagSettings.PEER_URL;

  /// @param own the URLs of this node for other members
  /// @param isTls whether this node uses TLS with other members
  /// @param restored the members that etcd's restore has written; empty without one
  static ListedMembers of(
      FlagValues flags, List<EtcdUrl> own, boolean isTls, List<RestoredDirectory.Member> restored) {
    String name = flags.text("name", FlagSettings.NAME);
    boolean isListed = !flags.text("initial-cluster", DEFAULT).equals(DEFAULT);
    SortedMap<String, List<EtcdUrl>> all = new TreeMap<>();
    if (isListed) {
      all.putAll(flags.parse("initial-cluster", "", ListedMembers::parse));
    }
    // Etcd ignores the flags after a restore, so they may be missing or lack members.
    boolean isFlagged = isListed || flags.has("initial-advertise-peer-urls");
    if (restored.size() > (isFlagged ? Math.max(1, all.size()) : 0)
        && restored.stream().anyMatch(member -> member.name().equals(name))) {
      all.clear();
      restored.forEach(
          member -> all.put(member.name(), member.urls().stream().map(EtcdUrl::parse).toList()));
    } else if (!isListed) {
      requireNoDiscovery(flags);
      all.put(name, own);
    } else if (all.getOrDefault(name, List.of()).stream().noneMatch(url -> url.isAmong(own))) {
      throw ClusterException.usage(
          ("--initial-cluster must have %s=%s, from --name and --initial-advertise-peer-urls,"
                  + " but has %s")
              .formatted(name, own.getFirst(), all.containsKey(name) ? all : all.keySet()),
          "correct one of these flags");
    }
    if (all.values().stream().anyMatch(urls -> urls.getFirst().isTls() != isTls)) {
      throw ClusterException.usage(
          "the URLs of --initial-cluster and --listen-peer-urls mix http and https",
          "use one of them");
    }
    return new ListedMembers(name, all);
  }

  /// The URLs of this node for other members. As in etcd, a joining member needs to name them only
  /// in `--initial-cluster`.
  static List<EtcdUrl> ownUrls(FlagValues flags) {
    List<EtcdUrl> advertised = flags.urls("initial-advertise-peer-urls", FlagSettings.PEER_URL);
    boolean joins = flags.text("initial-cluster-state", "new").equals("existing");
    if (!joins || flags.has("initial-advertise-peer-urls")) {
      return advertised;
    }
    return flags
        .parse("initial-cluster", DEFAULT, ListedMembers::parse)
        .getOrDefault(flags.text("name", FlagSettings.NAME), advertised);
  }

  /// Without the other members, each node would found a cluster of its own.
  private static void requireNoDiscovery(FlagValues flags) {
    for (String flag : List.of("discovery", "discovery-srv", "discovery-endpoints")) {
      if (flags.has(flag)) {
        throw ClusterException.usage(
            "raftctl does not support " + flags.source(flag),
            "list the members in --initial-cluster");
      }
    }
  }

  private static SortedMap<String, List<EtcdUrl>> parse(String text) {
    SortedMap<String, List<EtcdUrl>> members = new TreeMap<>();
    for (String member : FlagValues.parts(text)) {
      int equals = member.indexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException(
            "'" + member + "' is not NAME=URL, such as infra0=http://10.0.0.1:2380");
      }
      members
          .computeIfAbsent(member.substring(0, equals).strip(), _ -> new ArrayList<>())
          .add(EtcdUrl.parse(member.substring(equals + 1).strip()));
    }
    return members;
  }

  NodeId id() {
    return new NodeId(MemberStart.legalName(name));
  }

  SortedMap<NodeId, Address> peers() {
    SortedMap<NodeId, Address> peers = new TreeMap<>();
    byName.forEach((member, urls) ->
        peers.put(new NodeId(MemberStart.legalName(member)), urls.getFirst().address()));
    return peers;
  }

  List<EtcdUrl> urls() {
    return byName.values().stream().flatMap(List::stream).toList();
  }
}
