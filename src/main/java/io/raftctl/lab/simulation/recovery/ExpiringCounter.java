package io.raftctl.lab.simulation.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import io.raftctl.node.Answer;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// A counter with a time to live ends on all members, although it is incremented, and although
/// members restart from their snapshots.
public final class ExpiringCounter {
  private static final Bytes KEY = Bytes.of("window");
  private static final byte[] COMMAND = "incr window --ttl 20s".getBytes(UTF_8);

  private final CheckedStore store;

  public ExpiringCounter(World world, RandomGenerator random) {
    this.store = new CheckedStore(world, random);
  }

  public void check() {
    store.delete(KeyRange.prefix(Bytes.of("x")), false); // The keys of the earlier checks.
    store.await("no counter is created", this::increment);
    store.defragment();
    store.failOver();
    store.await("no counter is incremented", this::increment);
    store.requireAgreement();
    for (SimulatedNode member : store.members()) {
      StoreService keys = Objects.requireNonNull(member.run()).services().store();
      store.await(
          "node " + member.id() + " keeps an expired counter",
          () -> keys.localKeys().get(KEY) == null);
    }
  }

  private boolean increment() {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    var _ =
        store.call(
            store.leader(),
            (services, caller) -> {
              services.commands().submit(caller, null, COMMAND, answer::complete);
              return answer;
            });
    return answer.isDone() && answer.resultNow() instanceof Answer.Done done && done.reply().ok();
  }
}
