package io.raftctl.service.packets;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HostAddressesTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final Map<String, String> known = new ConcurrentSkipListMap<>();
  private final AtomicInteger hangingLookUps = new AtomicInteger();
  private final CountDownLatch answers = new CountDownLatch(1);
  private final HostAddresses names = new HostAddresses(this::lookUp);

  private InetAddress[] lookUp(String host) throws UnknownHostException {
    if (host.equals("slow")) {
      hangingLookUps.incrementAndGet();
      try {
        answers.await();
      } catch (InterruptedException e) {
        throw new UnknownHostException(host);
      }
    }
    String address = known.get(host);
    if (address == null) {
      throw new UnknownHostException(host);
    }
    return new InetAddress[] {InetAddress.ofLiteral(address)};
  }

  @Test
  void unknownNameIsLookedUpAgain() {
    names.ask(List.of("a"), LONG);
    assertThat(names.of("a")).isEmpty();
    known.put("a", "10.0.0.1");
    names.ask(List.of("a"), LONG);
    assertThat(names.of("a")).containsExactly(InetAddress.ofLiteral("10.0.0.1"));
    known.put("a", "10.0.0.2");
    names.ask(List.of("a"), LONG);
    assertThat(names.of("a")).containsExactly(InetAddress.ofLiteral("10.0.0.2"));
  }

  @Test
  void addressesSurviveAFailingNameService() {
    known.put("a", "10.0.0.1");
    names.ask(List.of("a"), LONG);
    known.clear();
    names.ask(List.of("a"), LONG);
    assertThat(names.of("a")).containsExactly(InetAddress.ofLiteral("10.0.0.1"));
  }

  @Test
  void hangingLookUpDelaysNoOther() {
    known.putAll(Map.of("a", "10.0.0.1", "slow", "10.0.0.2"));
    for (int i = 0; i < 3; i++) {
      names.ask(List.of("slow", "a"), Duration.ofMillis(50));
    }
    assertThat(names.of("slow")).isEmpty();
    Await.until(
        "the other one is known",
        () -> {
          names.ask(List.of("a"), Duration.ofMillis(50));
          return !names.of("a").isEmpty();
        });

    Await.until("the slow one has begun", () -> hangingLookUps.get() > 0);
    assertThat(hangingLookUps).as("it was not repeated").hasValue(1);

    answers.countDown();
    names.ask(List.of("slow"), LONG);
    assertThat(names.of("slow")).containsExactly(InetAddress.ofLiteral("10.0.0.2"));
  }
}
