package io.raftctl.health;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Amounts;
import io.raftctl.api.JsonData;
import java.util.Optional;
import java.util.stream.Stream;

/// A duty that is failing, or behind.
///
/// @param millis the time for which it has been so. For [Duty#RUN], the time of the last ten
///   seconds in which the process did not run
/// @param error the system's own words, without keys or values; empty if the duty is only behind
public record DutyReport(Duty duty, long millis, String error) {
  public boolean fails() {
    return !error.isEmpty();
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
