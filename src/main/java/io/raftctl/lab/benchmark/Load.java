package io.raftctl.lab.benchmark;

import java.time.Duration;

/// The settings of a load.
///
/// @param isEtcd whether the clients speak etcd's protocol, instead of raftctl's stream
/// @param clients the number of concurrent requests
/// @param connections the number of streams that the clients share
/// @param keys the number of keys, which are used equally often
/// @param keyBytes the length of a key
/// @param valueBytes the length of a value
/// @param readsPercent the share of reads
/// @param rangeKeys the most keys that one read gets
/// @param watchers the number of watches of all keys
/// @param warmUp how long the load runs before the measurement
/// @param time the duration of the measurement
public record Load(
    boolean isEtcd,
    int clients,
    int connections,
    int keys,
    int keyBytes,
    int valueBytes,
    int readsPercent,
    int rangeKeys,
    int watchers,
    Duration warmUp,
    Duration time) {
  private static final int CLIENTS_MAX = 10_000;
  private static final int CONNECTIONS_MAX = 64;
  private static final int WATCHERS_MAX = 100_000;
  private static final int KEYS_MAX = 100_000_000;
  private static final int KEY_BYTES_MAX = 1024;
  private static final int VALUE_BYTES_MAX = 1_000_000;

  /// @throws IllegalArgumentException if a number is out of range
  public Load {
    require("--clients", clients, 1, CLIENTS_MAX);
    require("--connections", connections, 1, CONNECTIONS_MAX);
    if (connections > clients) {
      throw new IllegalArgumentException(
          "--connections must not be more than --clients, which is " + clients);
    }
    require("--keys", keys, 1, KEYS_MAX);
    require(
        "--key-size for " + keys + " keys", keyBytes, Commands.keyBytesMin(keys), KEY_BYTES_MAX);
    require("--value-size", valueBytes, 1, VALUE_BYTES_MAX);
    require("--reads", readsPercent, 0, 100);
    require("--range", rangeKeys, 1, KEYS_MAX);
    require("--watchers", watchers, 0, WATCHERS_MAX);
    if (!isEtcd && (rangeKeys > 1 || watchers > 0)) {
      throw new IllegalArgumentException("--range and --watchers need --protocol etcd");
    }
    if (rangeKeys > 1 && readsPercent == 0) {
      throw new IllegalArgumentException("--range needs --reads");
    }
    if (watchers > 0) {
      require("--value-size with --watchers", valueBytes, Long.BYTES, VALUE_BYTES_MAX);
    }
  }

  private static void require(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          option + " must be from " + min + " to " + max + ", not " + value);
    }
  }
}
