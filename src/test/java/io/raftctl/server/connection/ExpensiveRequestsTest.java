package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExpensiveRequestsTest {
  private static final KeyRange APP = KeyRange.prefix(Bytes.of("app/"));
  private static final Request.Put PUT = Request.Put.of(Bytes.of("a\nb"), Bytes.of("secret"));

  private final List<String> lines = new ArrayList<>();
  private long nanos;
  private final ExpensiveRequests requests =
      new ExpensiveRequests(lines::add, () -> nanos, Runnable::run, _ -> OptionalLong.empty());

  private void answer(Request request, Result result, long millis) {
    CompletableFuture<Result> pending = new CompletableFuture<>();
    requests.observe(() -> "ann", request, pending);
    nanos += millis * 1_000_000;
    pending.complete(result);
  }

  @Test
  void slowWriteIsLoggedWithoutItsValue() {
    Request txn = new Request.Txn(List.of(), List.of(PUT), List.of());
    answer(txn, new Result.Txn(2, true, List.of()), 999);
    answer(txn, new Result.Txn(3, true, List.of()), 1_000);
    assertThat(lines)
        .containsExactly("slow request: ann: txn then put \"a\\nb\" (9B): done after 1000 ms");
  }

  @Test
  void floodOfLargeReadsHidesNoDeletion() {
    KeyValue pair = KeyValue.put(null, Bytes.of("app/a"), Bytes.wrap(new byte[1 << 20]), 2, 0);
    Result large = new Result.Range(2, Collections.nCopies(5, pair), 5, false);
    for (int read = 0; read < 100; read++) {
      answer(Request.Range.of(APP), large, 1);
    }
    answer(new Request.DeleteRange(APP, false), new Result.DeleteRange(3, 1_000, List.of()), 1);
    answer(Request.Range.of(APP), large, 10_000);

    assertThat(lines)
        .hasSize(7)
        .startsWith(
            "large request: ann: get app/ --prefix: returned 5 keys, about 5.0MiB, after 1 ms")
        .contains(
            "large deletion: ann: del app/ --prefix: deleted 1000 keys in revision 3 after 1 ms");
    assertThat(lines.getLast()).endsWith("(95 earlier lines were omitted)");
  }
}
