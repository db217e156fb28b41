package io.raftctl.server.connection;

import io.raftctl.api.Amounts;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Answer;
import io.raftctl.service.RequestException;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.LargeDeletions;
import io.raftctl.store.ReadableText;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Logs slow requests, large ones and large deletions, with their clients and keys, but without
/// values. Any thread may call, also that of the loop: the lines are made on another one.
final class ExpensiveRequests {
  private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int LARGE_WRITE_BYTES = 1 << 20;
  private static final int LARGE_REPLY_BYTES = 4 << 20;
  private static final int LARGE_REPLY_KEYS = 10_000;

  private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final int LINES_MAX = 5;

  /// Each reason has its own limit, so that slow requests cannot hide the large one that causes
  /// them.
  private final class Reason {
    private final String name;
    private long intervalStart;
    private int lines;
    private long omitted;

    Reason(String name) {
      this.name = name;
    }

    synchronized void log(Supplier<String> line) {
      long now = nanos.getAsLong();
      if (lines == 0 || now - intervalStart >= INTERVAL_NANOS) {
        intervalStart = now;
        lines = 0;
      }
      if (lines == LINES_MAX) {
        omitted++;
        return;
      }
      String more = omitted == 0 ? "" : " (%d earlier lines were omitted)".formatted(omitted);
      lines++;
      omitted = 0;
      background.execute(() -> log.warn(name + ": " + line.get() + more));
    }
  }

  private final NodeLog log;
  private final LongSupplier nanos;
  private final Executor background;
  private final LongFunction<OptionalLong> indexOfDeletion;
  private final Reason deletion = new Reason("large deletion");
  private final Reason large = new Reason("large request");
  private final Reason slow = new Reason("slow request");

  ExpensiveRequests(
      NodeLog log,
      LongSupplier nanos,
      Executor background,
      LongFunction<OptionalLong> indexOfDeletion) {
    this.indexOfDeletion = indexOfDeletion;
    this.log = log;
    this.nanos = nanos;
    this.background = background;
  }

  void observe(
      Supplier<String> client, Request request, CompletableFuture<? extends Result> pending) {
    long begun = nanos.getAsLong();
    var _ =
        pending.whenComplete((result, _) -> {
          long took = nanos.getAsLong() - begun;
          long bytes = writtenBytes(request);
          report(
              reason(bytes, result, took),
              () ->
                  line(
                      client.get(),
                      request,
                      bytes,
                      result == null ? "failed" : outcome(result) + atIndex(result),
                      took));
        });
  }

  Consumer<Answer> observe(Supplier<String> client, byte[] command, Consumer<Answer> done) {
    long begun = nanos.getAsLong();
    return answer -> {
      long took = nanos.getAsLong() - begun;
      report(
          reason(command.length, resultOf(answer), took),
          () ->
              line(
                  client.get(),
                  KeyValueStore.requestOf(command),
                  command.length,
                  outcome(answer),
                  took));
      done.accept(answer);
    };
  }

  private void report(@Nullable Reason reason, Supplier<String> line) {
    if (reason != null) {
      reason.log(line);
    } else if (log.showsDebug()) {
      background.execute(() -> log.debug(line.get()));
    }
  }

  private @Nullable Reason reason(long writtenBytes, @Nullable Result result, long tookNanos) {
    if (result != null && deleted(result) >= LargeDeletions.KEYS_MIN) {
      return deletion;
    }
    if (writtenBytes >= LARGE_WRITE_BYTES
        || (result != null
            && (returned(result) >= LARGE_REPLY_KEYS || result.bytes() >= LARGE_REPLY_BYTES))) {
      return large;
    }
    return tookNanos >= SLOW_NANOS ? slow : null;
  }

  private static @Nullable Result resultOf(Answer answer) {
    return answer instanceof Answer.Done done && done.reply().typed() instanceof Result result
        ? result
        : null;
  }

  private static long writtenBytes(Request request) {
    return switch (request) {
      case Request.Put put -> put.key().length() + put.value().length();
      case Request.Txn txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream())
              .mapToLong(ExpensiveRequests::writtenBytes)
              .sum();
      default -> 0;
    };
  }

  private static long deleted(Result result) {
    return switch (result) {
      case Result.DeleteRange range -> range.deleted();
      case Result.Txn txn -> txn.results().stream().mapToLong(ExpensiveRequests::deleted).sum();
      default -> 0;
    };
  }

  private static long returned(Result result) {
    return switch (result) {
      case Result.Range range -> range.pairs().size();
      case Result.Txn txn -> txn.results().stream().mapToLong(ExpensiveRequests::returned).sum();
      default -> 0;
    };
  }

  /// @param request null for a command that the store does not know
  private static String line(
      String client, @Nullable Request request, long bytes, String outcome, long tookNanos) {
    String action = request == null ? "a command" : ReadableText.withoutValues(request);
    String size = bytes == 0 ? "" : " (" + Amounts.bytes(bytes) + ")";
    return "%s: %s%s: %s after %d ms"
        .formatted(client, RequestException.oneLine(action), size, outcome, tookNanos / 1_000_000);
  }

  private String atIndex(Result result) {
    OptionalLong index =
        deleted(result) < LargeDeletions.KEYS_MIN
            ? OptionalLong.empty()
            : indexOfDeletion.apply(result.revision());
    return index.isPresent() ? " at index " + index.getAsLong() : "";
  }

  private static String outcome(Answer answer) {
    Result result = resultOf(answer);
    return answer instanceof Answer.Done done
        ? (result == null ? "done" : outcome(result)) + " at index " + done.id().index()
        : "failed";
  }

  private static String outcome(Result result) {
    if (deleted(result) > 0) {
      return "deleted %d keys in revision %d".formatted(deleted(result), result.revision());
    }
    return returned(result) > 0
        ? "returned %d keys, about %s,".formatted(returned(result), Amounts.bytes(result.bytes()))
        : "done";
  }
}
