package io.raftctl.cli.bench;

import io.raftctl.lab.Named;
import java.util.Arrays;
import java.util.List;

/// The benchmarks and their options, except those that all of them take.
enum Bench implements Named {
  LOAD(
      "--endpoints",
      "--clients",
      "--connections",
      "--keys",
      "--key-size",
      "--value-size",
      "--reads",
      "--protocol",
      "--range",
      "--watchers",
      "--against",
      "--runs",
      "--warmup",
      "--time",
      "--timeout"),
  START("--runs"),
  FAILOVER("--runs"),
  SIZE("--keys", "--key-size", "--value-size", "--runs"),
  IDLE("--warmup", "--time"),
  COMMAND("--endpoints", "--runs");

  static final List<String> NAMES = Named.words(values());

  @SuppressWarnings("ImmutableEnumChecker") // List.of() is immutable.
  private final List<String> options;

  Bench(String... options) {
    this.options = List.of(options);
  }

  /// Whether the option belongs to other benchmarks only.
  ///
  /// @param option its long name
  boolean refuses(String option) {
    return !options.contains(option)
        && Arrays.stream(values()).anyMatch(it -> it.options.contains(option));
  }
}
