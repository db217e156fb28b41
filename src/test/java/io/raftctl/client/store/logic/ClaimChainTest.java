package io.raftctl.client.store.logic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import io.raftctl.store.request.Result;
import io.raftctl.store.request.ResultFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClaimChainTest {
  private final KeyValueStore store = new KeyValueStore();
  private long index;

  private Result apply(Request request) throws Exception {
    return ResultFormat.decode(store.apply(++index, RequestFormat.encode(request)));
  }

  private JobAttempt claim(List<JobClaim> jobs, long lease) throws Exception {
    apply(new Request.LeaseGrant(lease, 60));
    ClaimChain chain = new ClaimChain(jobs, lease, "host");
    return chain.attempt((Result.Txn) apply(chain.request()));
  }

  @Test
  void workersWithTheSameSearchGetOneJobEachInTheOrderOfTheKeys() throws Exception {
    store.beginRevisions();
    for (int job = 1; job <= 3; job++) {
      store.apply(++index, ("put q/" + job + " x").getBytes(UTF_8));
    }
    Request.Range all = Request.Range.of(KeyRange.prefix(Bytes.of("q/")));
    Result.Txn search = (Result.Txn) apply(new Request.Txn(List.of(), List.of(all), List.of()));
    List<JobClaim> jobs =
        ((Result.Range) search.results().getFirst()).pairs().stream().map(JobClaim::of).toList();

    for (int worker = 1; worker <= 3; worker++) {
      JobClaim held = claim(jobs, worker).claim();
      assertThat(held)
          .isEqualTo(new JobClaim(Bytes.of("q/" + worker), search.revision() + worker, null));
    }
    assertThat(claim(jobs, 4)).isNull();
  }

  @Test
  void jobThatIsPutAgainBeginsWithItsFirstAttempt() throws Exception {
    store.beginRevisions();
    Bytes key = Bytes.of("q/1");
    Request put = Request.Put.of(key, Bytes.EMPTY);
    JobAttempt first = claim(List.of(new JobClaim(key, apply(put).revision(), null)), 1);
    apply(new Request.LeaseGrant(9, 60));
    apply(first.started(9));
    apply(new Request.LeaseRevoke(1));

    JobAttempt second = claim(List.of(first.claim()), 2);
    apply(second.started(9));
    apply(new Request.LeaseRevoke(2));
    JobAttempt renewed = claim(List.of(new JobClaim(key, apply(put).revision(), null)), 3);

    assertThat(List.of(first, second, renewed)).map(JobAttempt::number).containsExactly(1L, 2L, 1L);
  }
}
