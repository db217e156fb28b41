package io.raftctl.cli.local;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Times;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.page.EventRecording;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Console;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.lab.script.ClusterPages;
import io.raftctl.raft.NodeId;
import io.raftctl.server.live.LiveEvents;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The live page of a session's cluster, and the recording from which it can be saved.
///
/// The recording begins when it is first needed, because it takes memory and processor time. The
/// nodes keep earlier elections and faults, and these are recorded, too.
final class SessionPages implements ClusterPages, AutoCloseable {
  /// The longest wait for the events up to now. They arrive once a second, and later if a node has
  /// just started on a busy machine.
  private static final Duration LAST_EVENTS_MAX = Duration.ofSeconds(30);

  private static final Duration TIME_MAX = Duration.ofHours(1);

  private final LocalCluster cluster;
  private final Console console;
  private final LiveEvents events;
  private final EventRecording recording = new EventRecording();
  private @Nullable Thread recorder; // Guarded by this.
  private @Nullable PageServer server; // Guarded by this.

  SessionPages(LocalCluster cluster, Console console) {
    this.cluster = cluster;
    this.console = console;
    this.events = new LiveEvents(this::addresses, cluster.credentials());
  }

  private SortedMap<NodeId, Address> addresses() {
    SortedMap<NodeId, Address> addresses = new TreeMap<>();
    for (NodeProcess node : cluster.nodes()) {
      addresses.put(new NodeId(node.id()), Address.parse(node.address()));
    }
    return addresses;
  }

  /// Starts the recording if necessary, then waits until all events before this call are recorded.
  ///
  /// @return false if some nodes did not send their last events in time
  boolean record() {
    startRecording();
    try {
      Map<String, NodeProcess.State> processes =
          cluster.nodes().stream().collect(Collectors.toMap(NodeProcess::id, NodeProcess::state));
      return recording.awaitNow(processes, LAST_EVENTS_MAX);
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.FAILED);
    }
  }

  private synchronized void startRecording() {
    if (recorder == null) {
      recorder = recording.start(events);
    }
  }

  /// The address of the live page, which is served from now on.
  synchronized URI address() {
    startRecording();
    if (server == null) {
      try {
        server = new PageServer(cluster, events, recording);
      } catch (IOException e) {
        throw ClusterException.local(
            "no port is free for the web UI: " + e.getMessage(),
            "stop a program that listens on many ports");
      }
    }
    return server.address();
  }

  @Override
  public String open() {
    URI address = address();
    new PageOpener(console.env()).open(address);
    return "opened " + address;
  }

  @Override
  public String save(String name, @Nullable Duration last) {
    Path file = console.directory().resolve(console.withHome(name));
    ClusterPage page = new ClusterPage();
    try {
      PageFile.requireWritable(file);
      boolean isComplete = record();
      Duration shown = recording.writeTo(page, last == null ? TIME_MAX : last);
      PageFile.write(file, page.html("cluster " + cluster.description().name()));
      return "wrote the last %s to %s%s"
          .formatted(
              Times.text(shown.truncatedTo(ChronoUnit.SECONDS)),
              name,
              isComplete ? "" : "; it lacks the last events of nodes that do not answer");
    } catch (IOException e) {
      throw FileErrors.failed("cannot write " + name, e, "choose another file");
    }
  }

  @Override
  public synchronized void close() {
    if (recorder != null) {
      recorder.interrupt();
    }
    if (server != null) {
      server.close();
    }
  }
}
