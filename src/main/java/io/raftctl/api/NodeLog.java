package io.raftctl.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Takes the lines for the operator of a node, on any thread. [#accept] takes those of the level
/// `info`. A log without levels takes warnings and errors there too.
@FunctionalInterface
public interface NodeLog extends Consumer<String> {
  List<String> LEVELS = List.of("debug", "info", "warn", "error");

  /// Leaves out the lines below one of the [#LEVELS] from now on.
  default void setLevel(String level) {}

  /// The node has stopped itself.
  default void error(String line) {
    accept(line);
  }

  /// Something does not work, or a client was refused.
  default void warn(String line) {
    accept(line);
  }

  default void debug(String line) {}

  /// The time for which the reader of the log has taken no line; empty unless that is unusual.
  default Optional<Duration> blockedTime() {
    return Optional.empty();
  }

  /// Whether a line for [#debug] is worth making.
  default boolean showsDebug() {
    return false;
  }
}
