package io.raftctl.service.budget;

import static io.raftctl.service.budget.Share.REPLIES;
import static io.raftctl.service.budget.Share.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.service.budget.Budget.Account;
import io.raftctl.service.budget.Budget.Hold;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BudgetTest {
  private final Budget budget = new Budget(64 << 20);
  private final long limit = budget.limit(REQUESTS);
  private final List<String> granted = new ArrayList<>();

  private Hold take(long bytes) {
    return Objects.requireNonNull(budget.newAccount().tryTake(REQUESTS, bytes));
  }

  private Hold await(String name, long bytes) {
    Hold hold = budget.newAccount().take(REQUESTS, bytes, _ -> granted.add(name));
    assertThat(hold.isGranted()).isFalse();
    return hold;
  }

  @Test
  void sharesFollowFromTheMemoryAndLeaveMostOfItToTheData() {
    long sum = 0;
    for (Share share : Share.values()) {
      assertThat(new Budget(128 << 20).limit(share)).isEqualTo(2 * budget.limit(share));
      sum += budget.limit(share);
    }
    assertThat(sum).isLessThan(32 << 20);
  }

  @Test
  void fullShareRefusesAndLeavesTheOthersAlone() {
    Hold all = take(limit);
    assertThat(budget.newAccount().tryTake(REQUESTS, 100_000)).isNull();
    assertThat(budget.refusals(REQUESTS)).isOne();
    assertThat(budget.newAccount().tryTake(REPLIES, 100_000)).isNotNull();
    all.close();
    all.close();
    assertThat(budget.used(REQUESTS)).isZero();
  }

  @Test
  void smallRequestPassesLargeOnesThatWait() {
    take(limit);
    await("large", 100_000);
    assertThat(budget.newAccount().tryTake(REQUESTS, 100)).isNotNull();
  }

  @Test
  void clientWithManySmallRequestsLeavesRoomForOthers() {
    Account greedy = budget.newAccount();
    while (greedy.tryTake(REQUESTS, 100) != null) {
      assertThat(budget.used(REQUESTS)).isLessThan(limit);
    }
    assertThat(budget.newAccount().tryTake(REQUESTS, 100)).isNotNull();
  }

  @Test
  void takersAreServedInTheOrderOfTheirArrival() {
    Hold first = take(limit / 2);
    Hold second = await("second", limit);
    await("third", 100_000); // It would fit now, but then the second could wait for ever.
    take(100);
    first.close();
    assertThat(granted).containsExactly("second");
    second.close();
    assertThat(granted).containsExactly("second", "third");
  }

  @Test
  void takerThatGivesUpLetsTheNextOneIn() {
    take(limit / 2);
    Hold second = await("second", limit);
    await("third", 100_000);
    second.close();
    assertThat(granted).containsExactly("third");
    assertThat(budget.waiting(REQUESTS)).isZero();
  }

  @Test
  void longReadsWaitForEachOtherAndEndWithTheirRequests() {
    RequestMemory first = new RequestMemory(budget.newAccount());
    RequestMemory second = new RequestMemory(budget.newAccount());
    RequestMemory third = new RequestMemory(budget.newAccount());
    assertThat(first.awaitRead(limit)).isCompleted();
    var abandoned = second.awaitRead(0);
    var served = third.awaitRead(limit);
    second.close();
    assertThat(abandoned).isCancelled();
    assertThat(served).isNotDone();
    first.close();
    assertThat(served).isCompleted();
    assertThat(third.awaitRead(limit)).as("it replaces the earlier read").isCompleted();
    third.close();
    assertThat(third.awaitRead(0)).isCancelled();
    assertThat(budget.used(Share.READS)).isZero();
  }

  @Test
  void readIsExtendedOnceAndOnlyWithFreeMemory() {
    long part = budget.limit(Share.READS) / 8;
    RequestMemory first = new RequestMemory(budget.newAccount());
    RequestMemory second = new RequestMemory(budget.newAccount());
    assertThat(first.tryExtendRead(part)).as("without a read").isFalse();
    assertThat(first.awaitRead(part)).isCompleted();
    assertThat(second.awaitRead(2 * part)).isCompleted();

    assertThat(first.tryExtendRead(4 * part)).isFalse();
    second.close();
    assertThat(first.tryExtendRead(4 * part)).isTrue();
    assertThat(first.tryExtendRead(part / 8)).isFalse();

    first.close();
    assertThat(budget.used(Share.READS)).isZero();
  }

  @Test
  void shareIsNeverExceededAndReturnsToZero() {
    Random random = new Random(1);
    List<Account> accounts = new ArrayList<>();
    List<Hold> holds = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      accounts.add(budget.newAccount());
      Account account = accounts.get(random.nextInt(accounts.size()));
      holds.add(account.take(REQUESTS, random.nextInt(1 << random.nextInt(24)), _ -> {}));
      if (random.nextInt(4) > 0) {
        holds.remove(random.nextInt(holds.size())).close();
      }
      assertThat(budget.used(REQUESTS)).isBetween(0L, limit);
    }
    holds.forEach(Hold::close);
    assertThat(budget.used(REQUESTS)).isZero();
    assertThat(budget.waiting(REQUESTS)).isZero();
  }
}
