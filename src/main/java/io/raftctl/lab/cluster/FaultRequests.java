package io.raftctl.lab.cluster;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.process.Polling;
import io.raftctl.system.file.LocalFiles;
import io.raftctl.system.process.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/// The requests of commands such as `raftctl kill` to the [FaultKeeper] of a cluster.
///
/// A command writes `faults/ID.request`. The keeper takes it by deleting it, and answers in
/// `faults/ID.reply`. Files need no port, and only the owner of the cluster may write them.
public final class FaultRequests {
  static final String ENDING = ".request";

  /// The time in which the keeper must take a request. It may have to start first.
  private static final Duration TAKING_MAX = Duration.ofSeconds(30);

  private FaultRequests() {}

  /// Sends a line to the keeper, and waits for its reply.
  public static JsonObject ask(ClusterDescription cluster, List<String> words)
      throws InterruptedException {
    ProcessIdentity keeper = FaultKeeper.require(cluster);
    Path request =
        new ClusterDirectory(cluster.directory()).faults().resolve(UUID.randomUUID() + ENDING);
    Path reply = replyTo(request);
    Deadline taking = Deadline.after(TAKING_MAX);
    try {
      publish(request, JsonWriter.string(JsonData.of("words", words)));
      while (!Polling.until(Duration.ofSeconds(1), () -> Files.exists(reply) || !keeper.alive())) {
        if (taking.isOver() && Files.deleteIfExists(request)) {
          throw ClusterException.unavailable(
              "process " + keeper.pid() + ", which runs the faults of the cluster, does not answer",
              "check that it is not suspended");
        }
      }
      JsonObject answer = Files.exists(reply) ? Json.object(Files.readAllBytes(reply)) : null;
      Files.deleteIfExists(reply);
      if (answer == null) {
        String ended =
            "process " + keeper.pid() + ", which runs the faults of the cluster, has ended";
        String hint = "'raftctl local-cluster ls' shows whether the cluster still runs";
        throw Files.deleteIfExists(request)
            ? ClusterException.unavailable(ended, hint)
            : ClusterException.indeterminate(ended + ", and it may have run this fault", hint);
      }
      return answer;
    } catch (IOException e) {
      throw FileErrors.failed("cannot use " + request.getParent(), e);
    }
  }

  /// Takes a request, and answers it on another thread, because the start of a node takes time.
  static void answer(Path request, Function<List<String>, JsonObject> faults) throws IOException {
    JsonObject asked = Json.object(Files.readAllBytes(request));
    if (Files.deleteIfExists(request) && asked != null) {
      Thread.ofPlatform()
          .name("fault")
          .daemon()
          .start(() -> reply(request, faults.apply(Json.texts(asked, "words"))));
    }
  }

  private static void reply(Path request, JsonObject reply) {
    try {
      publish(replyTo(request), JsonWriter.string(reply));
    } catch (IOException e) {
      // The cluster has ended, and the command notices that.
    }
  }

  private static Path replyTo(Path request) {
    return request.resolveSibling(request.getFileName().toString().replace(ENDING, ".reply"));
  }

  /// Writes a file, so that readers never see a part of it.
  static void publish(Path file, String text) throws IOException {
    Path fresh = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
    LocalFiles.rename(fresh, file);
  }
}
