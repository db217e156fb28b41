package io.raftctl.lab.simulation.time;

import java.util.SplittableRandom;

/// One random generator for each part of a world, all derived from the world's seed.
///
/// The numbers of one part do not depend on other parts: if a node, link or request is removed, the
/// others draw the same numbers as before. So parts can be removed from a failed run.
public final class RandomSources {
  private RandomSources() {}

  /// @param part a unique name of the part
  public static SplittableRandom of(long seed, String part) {
    return new SplittableRandom(mixed(seed ^ mixed(part.hashCode())));
  }

  /// Spreads similar numbers over all bits (the finalizer of MurmurHash3).
  private static long mixed(long number) {
    long mixed = number;
    mixed = (mixed ^ (mixed >>> 33)) * 0xFF51AFD7ED558CCDL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xC4CEB9FE1A85EC53L;
    return mixed ^ (mixed >>> 33);
  }
}
