package io.raftctl.lab.simulation.config;

/// The number of requests and faults in a world that a seed draws.
///
/// @param clients the number of clients
/// @param requestsPerClient the number of simultaneous requests of each client
/// @param pauseMicrosMax the longest pause of a client before its next request; with long pauses, a
///   run of the same cost has fewer requests, but more faults, elections and snapshots
/// @param busyMicros the time in which faults occur; after it the cluster must converge
/// @param faultMicrosMean the mean time between two faults; 0 for none
/// @param aimAtLeader the share of faults that affect the leader
/// @param named whether the user has chosen the faults
/// @param durationFactor a factor for the duration of faults
public record LoadConfig(
    int clients,
    int requestsPerClient,
    long pauseMicrosMax,
    long busyMicros,
    long faultMicrosMean,
    double aimAtLeader,
    boolean named,
    int durationFactor) {
  /// The approximate limit of requests in a world, regardless of the number of clients and the
  /// duration.
  private static final long REQUESTS_MAX = 5_000;

  /// The busy time is at most this many times the longest pause of the client that uses the store
  /// with revisions.
  private static final int STORE_PAUSES = 40;

  private static final int PRODUCTION_SPAN = 60;
  private static final int PRODUCTION_DURATION_FACTOR = 8;

  public LoadConfig {
    long requests = 2 * busyMicros / pauseMicrosMax * clients * requestsPerClient;
    pauseMicrosMax *= Math.max(1, requests / REQUESTS_MAX);
  }

  /// The longest pause of the client that uses the store with revisions. It is long in every world,
  /// so that this client costs little.
  public long storePauseMicrosMax() {
    return Math.max(pauseMicrosMax, busyMicros / STORE_PAUSES);
  }

  /// The same requests and faults over a longer time, as in production: most faults end before the
  /// next one begins.
  LoadConfig ofProduction() {
    return new LoadConfig(
        clients,
        requestsPerClient,
        PRODUCTION_SPAN * pauseMicrosMax,
        PRODUCTION_SPAN * busyMicros,
        PRODUCTION_SPAN * faultMicrosMean,
        aimAtLeader,
        named,
        PRODUCTION_DURATION_FACTOR);
  }
}
