package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Action.Request;
import io.raftctl.lab.simulation.script.StoreRequest;
import io.raftctl.raft.Input.Consistency;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// Draws the requests of a client, and their times. The client starts with several requests. Each
/// later one follows an answer after a pause, until the world settles.
final class RequestSchedule {
  private static final int KEYS = 4;
  private static final Consistency[] CONSISTENCIES = Consistency.values();

  private final int client;
  private final ScriptedWorld world;
  private final long pauseMicrosMax;
  private final RandomGenerator random;
  private final Function<RandomGenerator, Request> draw;
  private int requests;

  /// @param draw draws the next request
  RequestSchedule(
      int client,
      ScriptedWorld world,
      long pauseMicrosMax,
      RandomGenerator random,
      Function<RandomGenerator, Request> draw) {
    this.client = client;
    this.world = world;
    this.pauseMicrosMax = pauseMicrosMax;
    this.random = random;
    this.draw = draw;
  }

  void start(int simultaneousRequests) {
    for (int i = 0; i < simultaneousRequests; i++) {
      next();
    }
  }

  private void next() {
    if (!world.cluster().isSettling()) {
      world.cluster().fromOutside(100 + random.nextLong(pauseMicrosMax), this::ask);
    }
  }

  private void ask() {
    world.ask(new Action.Ask(client, ++requests, draw.apply(random)), this::next);
  }

  /// A read or a write of a key.
  static Request ofKeys(RandomGenerator random) {
    String key = "k" + random.nextInt(KEYS);
    if (random.nextInt(3) == 0) {
      return new Request.Get(key, CONSISTENCIES[random.nextInt(CONSISTENCIES.length)]);
    }
    return random.nextInt(3) == 0 ? new Request.Incr() : new Request.Put(key);
  }

  /// A use of the store with revisions.
  static Request ofStore(RandomGenerator random) {
    return new Request.Store(
        switch (random.nextInt(24)) {
          case 0 -> StoreRequest.COMPACT;
          case 1 -> StoreRequest.LOCK;
          case 2, 3 -> StoreRequest.WATCH;
          case 4, 5 -> StoreRequest.LEASE;
          case 6, 7 -> StoreRequest.DELETE;
          case 8, 9, 10 -> StoreRequest.READ;
          case 11, 12, 13, 14 -> StoreRequest.TXN;
          case 15 -> random.nextBoolean() ? StoreRequest.JOBS : StoreRequest.PUT;
          case 16 ->
              switch (random.nextInt(3)) {
                case 0 -> StoreRequest.STREAM;
                case 1 -> StoreRequest.EVENTS;
                default -> StoreRequest.PUT;
              };
          case 17 -> random.nextBoolean() ? StoreRequest.USER : StoreRequest.HISTORY;
          default -> StoreRequest.BATCH;
        });
  }
}
