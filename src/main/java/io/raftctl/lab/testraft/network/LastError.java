package io.raftctl.lab.testraft.network;

import io.raftctl.api.Problem;
import io.raftctl.lab.testraft.wire.Packet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the reason for a program's end in its standard error.
final class LastError {
  private static final Pattern ERROR =
      Pattern.compile(
          "(panic|deadlock: |fatal error: |WARNING: DATA RACE|thread .*"
              + " panicked|\\S*E(rror|xception)).*");

  /// A frame of a Go stack that is not in Go's runtime, a library or the lab's adapter.
  private static final Pattern GO_FRAME =
      Pattern.compile(
          "\\s+(?!.*/(src/(runtime|sync|reflect|log|internal)|build|pkg/mod)/)"
              + "(\\S.*\\.go:[0-9]+)( .*)?");

  private LastError() {}

  /// The last line that names an error, or else the last line, in quotes. A Go stack adds its
  /// place.
  static Optional<String> in(String errors) {
    List<String> lines = errors.strip().lines().toList();
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    int at = lines.size() - 1;
    while (at >= 0 && !isError(lines.get(at))) {
      at--;
    }
    List<String> rest = lines.subList(at < 0 ? lines.size() - 1 : at, lines.size());
    String place =
        rest.stream()
            .skip(1)
            .map(GO_FRAME::matcher)
            .filter(Matcher::matches)
            .findFirst()
            .map(frame -> " at " + Problem.oneLine(frame.group(3)))
            .orElse("");
    String error = rest.getFirst();
    return Optional.of(
        "'"
            + (error.startsWith("deadlock: ") ? Packet.longExcerpt(error) : Packet.excerpt(error))
            + "'"
            + place);
  }

  /// `panic(…)` is a frame of a Go stack.
  private static boolean isError(String line) {
    return ERROR.matcher(line).matches() && !line.startsWith("panic(");
  }
}
