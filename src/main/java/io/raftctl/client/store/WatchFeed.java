package io.raftctl.client.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import io.raftctl.client.AdminClient;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.EtcdRefusal;
import io.raftctl.client.InterruptibleRead;
import io.raftctl.client.ResumingReader;
import io.raftctl.client.store.logic.WatchCursor;
import io.raftctl.client.store.logic.WatchCursor.Step;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The changes of keys from a revision on, in order and each once. It reads the route `/v3/watch`
/// (docs/use/etcd.md) of one node after another, as its [WatchCursor] decides. One thread uses it.
public final class WatchFeed implements AutoCloseable {
  private static final Problem SILENT = Problem.unavailable("the nodes do not answer it", "");

  /// A part of the changes.
  ///
  /// @param events the keys after their changes; a deletion has version 0. All events of a revision
  ///   are in the same part
  /// @param revision all changes up to this revision are reported
  public record Changes(List<KeyValue> events, long revision) {}

  private final KeyRange keys;
  private final Endpoints endpoints;
  private final WatchCursor cursor;
  private final ResumingReader reader;
  private @Nullable BufferedReader current;

  /// The connection that `current` is about to replace.
  private @Nullable BufferedReader old;

  WatchFeed(ClusterClient cluster, KeyRange keys, long from, boolean skipsCompacted) {
    this.keys = keys;
    this.endpoints = cluster.endpoints();
    this.cursor = new WatchCursor(from, skipsCompacted, cluster.timeout());
    this.reader = new ResumingReader(null, new AdminClient(cluster)::furthest, cluster.timeout());
  }

  /// Waits for the next changes. There may be no events, only a later revision.
  ///
  /// @throws ClusterException if no node continues the watch in time, if revisions that belong to
  ///   it were compacted, or if this thread is interrupted
  public Changes take() {
    try {
      Optional<Changes> changes = Optional.empty();
      while (changes.isEmpty()) {
        changes = reader.next(this::read);
      }
      return changes.get();
    } catch (ClusterException e) {
      close();
      throw !e.is(ErrorCode.UNAVAILABLE)
          ? e
          : ClusterException.unavailable(
              "the watch has ended: " + e.problem().message(), "try again");
    }
  }

  /// The first revision whose changes were not returned yet; 0 if the watch has not begun.
  public long nextRevision() {
    return cursor.next();
  }

  /// Reads until the node reports changes or its progress. Empty if a new connection is due before.
  private Optional<Changes> read(Address node) {
    try {
      while (true) {
        current = current == null ? open(node) : current;
        PairsReply reply = reply(current);
        long revision = reply == null ? 0 : reply.revision();
        long oldest = reply == null ? 0 : reply.compactRevision();
        Step step =
            reply == null
                ? cursor.silent()
                : oldest > 0
                    ? cursor.compacted(oldest)
                    : reply.isCreated()
                        ? cursor.created(revision, System.nanoTime())
                        : cursor.progressed(revision, System.nanoTime());
        switch (step) {
          case READ -> {}
          case REPORT, REPORT_AND_REPLACE -> {
            keep(step == Step.REPORT ? current : null, step == Step.REPORT ? null : current);
            return Optional.of(new Changes(Objects.requireNonNull(reply).pairs(), revision));
          }
          case REPLACE, RESTART -> {
            keep(null, step == Step.REPLACE ? current : null);
            return Optional.empty();
          }
          case RETURN -> keep(old, null);
          case FAIL -> throw new ClusterException(SILENT);
          case LOST ->
              throw ClusterException.negative(
                  "revision %d was compacted, so changes are missing".formatted(cursor.next()),
                  "the oldest revision is " + oldest);
        }
      }
    } catch (ClusterException e) {
      close(current);
      current = null;
      throw e;
    }
  }

  /// Starts a watch. The reply to the progress request comes after all changes that the node has,
  /// once its store has reached the first revision.
  private BufferedReader open(Address node) {
    JsonObject create = Gateway.json(keys);
    create.put("start_revision", String.valueOf(cursor.next()));
    create.put("progress_notify", true);
    String requests =
        JsonWriter.string(Map.of("create_request", create)) + "{\"progress_request\":{}}";
    Deadline deadline = Deadline.after(cursor.silenceMax());
    try {
      InputStream replies =
          endpoints.node(node, deadline).stream("/v3/watch", requests.getBytes(UTF_8));
      cursor.opened(System.nanoTime());
      return new BufferedReader(new InputStreamReader(replies, UTF_8));
    } catch (ClusterException e) {
      throw deadline.isOver() ? new ClusterException(SILENT) : e;
    }
  }

  /// The next reply; null if the node is silent.
  private @Nullable PairsReply reply(BufferedReader replies) {
    String line;
    try {
      line = InterruptibleRead.run(replies::readLine);
    } catch (SocketTimeoutException e) {
      return null;
    } catch (IOException e) {
      throw ClusterException.unavailable(String.valueOf(e.getMessage()), "");
    }
    PairsReply reply = line == null ? null : PairsReply.parse(new StringReader(line));
    if (reply == null) {
      JsonObject json = line == null ? null : Json.object(line);
      Problem error = json == null ? null : EtcdRefusal.of(json);
      String reason = line == null ? "the node has ended it" : "the node sent an unexpected reply";
      throw new ClusterException(error != null ? error : Problem.unavailable(reason, ""));
    }
    String reason = reply.refusal();
    if (reason != null) {
      Problem refusal = EtcdRefusal.denied(reason);
      boolean mayRepeat =
          refusal.etcdError() == EtcdError.INVALID_LOGIN
              && endpoints.credentials().logIn().getAsBoolean();
      throw new ClusterException(mayRepeat ? refusal.withCode(ErrorCode.UNAVAILABLE) : refusal);
    }
    return reply;
  }

  /// Sets the current and the old connection, and closes any other one.
  @SuppressWarnings("ReferenceEquality")
  private void keep(@Nullable BufferedReader asCurrent, @Nullable BufferedReader asOld) {
    close(current == asCurrent || current == asOld ? null : current);
    close(old == asCurrent ? null : old);
    current = asCurrent;
    old = asOld;
    if (current == null) {
      reader.leave();
    }
  }

  @Override
  public void close() {
    keep(null, null);
  }

  private static void close(@Nullable BufferedReader open) {
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      // The connection is no longer used.
    }
  }
}
