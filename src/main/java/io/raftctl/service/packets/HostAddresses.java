package io.raftctl.service.packets;

import io.raftctl.api.Deadline;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// The addresses of hosts, which are looked up repeatedly.
///
/// A host that cannot be found keeps its last addresses: a failing name service must not heal a cut
/// link. A look-up that hangs does not delay the others. Used by one thread at a time.
final class HostAddresses {
  /// Finds the addresses of a name; may block.
  @FunctionalInterface
  interface Lookup {
    InetAddress[] all(String host) throws UnknownHostException;
  }

  private final Lookup lookup;
  private final Map<String, List<InetAddress>> found = new ConcurrentHashMap<>();
  private final Map<String, Thread> running = new TreeMap<>();

  HostAddresses(Lookup lookup) {
    this.lookup = lookup;
  }

  /// Looks up all hosts at the same time, and waits at most this long for the answers.
  void ask(Collection<String> hosts, Duration atMost) {
    running.values().removeIf(thread -> !thread.isAlive());
    for (String host : hosts) {
      running.computeIfAbsent(host, this::start); // A look-up that still hangs is not repeated.
    }
    Deadline deadline = Deadline.after(atMost);
    try {
      for (Thread thread : running.values()) {
        var _ = thread.join(deadline.remaining());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// The addresses of a host; empty if it was never found.
  List<InetAddress> of(String host) {
    return found.getOrDefault(host, List.of());
  }

  private Thread start(String host) {
    return Thread.ofPlatform().daemon().name("look up " + host).start(() -> lookUp(host));
  }

  private void lookUp(String host) {
    try {
      found.put(host, List.of(lookup.all(host)));
    } catch (UnknownHostException | RuntimeException e) {
      // The host keeps its last addresses.
    }
  }
}
