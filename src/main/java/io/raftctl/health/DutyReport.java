package io.raftctl.health;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Amounts;
import io.raftctl.api.JsonData;
import io.raftctl.health.Duty.Consequence;
import java.util.Optional;
import java.util.stream.Stream;

/// A duty that is failing, or behind.
///
/// @param millis the time for which it has been so. For [Duty#RUN], the time of the last ten
///   seconds in which the process did not run
/// @param error the system's own words, without keys or values; empty if the duty is only behind
public record DutyReport(Duty duty, long millis, String error) {
  /// A program that has ended once is running again by then.
  private static final long PROGRAM_RESTART_MILLIS = 2_000;

  public boolean fails() {
    return !error.isEmpty();
  }

  /// A program may take long for a command on all nodes at once, so they stay ready meanwhile.
  public boolean endsReadiness(boolean hasProgram) {
    boolean waitsForProgram = hasProgram && duty.has(Consequence.ANSWERS_NOTHING) && !fails();
    return duty.has(Consequence.NOT_READY) && !waitsForProgram;
  }

  /// A program that is only slow may be as slow on each node, and its command must stay with one
  /// leader until it is skipped.
  public boolean endsLeadership() {
    return duty.has(Consequence.HANDS_OVER)
        && (duty != Duty.RUN_PROGRAM || (fails() && millis >= PROGRAM_RESTART_MILLIS));
  }

  /// The rest of a sentence that begins with the node.
  public String text() {
    String time = Amounts.millis(millis);
    if (duty == Duty.AGREE) {
      return "has a program whose results diverge: " + error;
    }
    if (duty == Duty.RECEIVE) {
      return "has dropped corrupt messages in the last %s: %s".formatted(time, error);
    }
    if (fails()) {
      return millis < 1_000
          ? "is unable to %s: %s".formatted(duty.work(), error)
          : "has been unable to %s for %s: %s".formatted(duty.work(), time, error);
    }
    return switch (duty) {
      case RUN -> "did not run for %s of the last 10 s".formatted(time);
      case APPEND -> "has been waiting for its disk for " + time;
      case RUN_PROGRAM -> "has been waiting for its --exec program for " + time;
      default -> "has been unable to %s for %s".formatted(duty.work(), time);
    };
  }

  JsonObject json() {
    return JsonData.of("duty", duty.word()).and("millis", millis).and("error", error);
  }

  /// Empty for a duty of a later release.
  static Optional<DutyReport> of(JsonObject json) {
    return Stream.of(Duty.values())
        .filter(duty -> duty.word().equals(json.getString("duty")))
        .findAny()
        .map(duty -> new DutyReport(duty, json.getLong("millis"), json.getString("error", "")));
  }
}
