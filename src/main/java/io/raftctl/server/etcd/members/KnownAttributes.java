package io.raftctl.server.etcd.members;

import io.raftctl.api.Address;
import io.raftctl.api.NewNodeId;
import io.raftctl.api.status.NodeReport;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Background;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.admin.Peers;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The names and client URLs of the members. Each member reports its own, and a member that does
/// not answer keeps those of its last answer. Any thread may call.
public final class KnownAttributes {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /// The interval of the questions while a member has never answered.
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(500);

  private final LocalMember served;
  private final Peers peers;
  private final String scheme;
  private final ConcurrentMap<NodeId, MemberAttributes> reported = new ConcurrentHashMap<>();
  private final ConcurrentMap<NodeId, CompletableFuture<Void>> questions =
      new ConcurrentHashMap<>();

  /// Whether the members serve clients only at their client URLs, as with `raftctl etcd`.
  private volatile boolean hasClientPorts;

  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  public KnownAttributes(LocalMember served, Peers peers, String scheme) {
    this.served = served;
    this.peers = peers;
    this.scheme = scheme;
  }

  /// Takes the attributes from a file, and keeps it up to date from now on. So a node that restarts
  /// still lists the URLs of a member that is down.
  public void keepIn(Path directory, Background background, Consumer<String> log) {
    hasClientPorts = true;
    AttributesFile file = new AttributesFile(directory, new RateLimitedLog(log));
    file.read().forEach(this::remember);
    keep(file, background);
  }

  private void keep(AttributesFile file, Background background) {
    boolean knowsAll =
        served.members().keySet().stream()
            .allMatch(node -> node.equals(served.id()) || reported.containsKey(node));
    background.after(
        knowsAll && file.isWritten() ? INTERVAL : SHORT_INTERVAL,
        () -> {
          if (served.node().hasCaughtUp() && !hasOneAddress()) {
            refresh(true);
            reported.keySet().retainAll(served.members().keySet());
            file.write(new TreeMap<>(reported));
          }
          keep(file, background);
        });
  }

  /// Asks all members again. Their answers may take longer than this call.
  ///
  /// @param waits whether to wait for members that have never answered, because a client needs
  ///   their URLs. That is never necessary if [#hasOneAddress] is true
  void refresh(boolean waits) {
    List<CompletableFuture<Void>> awaited = new ArrayList<>();
    for (NodeId node : served.members().keySet()) {
      if (!node.equals(served.id())) {
        CompletableFuture<Void> question =
            questions.compute(node, (_, last) -> last == null || last.isDone() ? ask(node) : last);
        if (waits && !reported.containsKey(node) && !hasOneAddress()) {
          awaited.add(question);
        }
      }
    }
    awaited.forEach(CompletableFuture::join);
  }

  private CompletableFuture<Void> ask(NodeId node) {
    return peers.status(node).thenAccept(answer -> remember(node, answer.report()));
  }

  private void remember(NodeId node, @Nullable NodeReport report) {
    if (report != null) {
      NodeReport.Names names = report.details().names();
      remember(node, new MemberAttributes(names.name(), names.clientUrls()));
    }
  }

  private void remember(NodeId node, MemberAttributes attributes) {
    reported.put(node, attributes);
    if (hasClientPorts) {
      Address.ofFirstUrl(of(node).clientUrls())
          .ifPresent(address -> served.clientAddresses().put(node, address));
    }
  }

  /// Whether this node has one address for clients and nodes. If so, the same is assumed of members
  /// that have not answered.
  boolean hasOneAddress() {
    return served.attributes().get().equals(MemberAttributes.NONE);
  }

  /// The attributes of a member. As in etcd, an added member has no name until it has started.
  MemberAttributes of(NodeId node) {
    MemberAttributes last =
        node.equals(served.id()) ? served.attributes().get() : reported.get(node);
    if (last == null && !hasOneAddress()) {
      boolean wasAdded = NewNodeId.isPossible(node.value());
      return new MemberAttributes(wasAdded ? "" : node.value(), List.of());
    }
    if (last != null && !last.equals(MemberAttributes.NONE)) {
      return last;
    }
    Address address = served.addressOf(node);
    return new MemberAttributes(
        node.value(), address == null ? List.of() : List.of(scheme + "://" + address));
  }
}
