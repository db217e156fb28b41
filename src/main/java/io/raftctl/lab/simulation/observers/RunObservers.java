package io.raftctl.lab.simulation.observers;

import io.raftctl.lab.simulation.coverage.Coverage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The observers of a run. They do not affect it.
///
/// @param coverage counts what one or several seeds reach
/// @param trace gets a line for each event; may be null
/// @param history records the requests of this world's clients
/// @param events reports the events to a listener, such as the writer of an HTML page
public record RunObservers(
    Coverage coverage, @Nullable Consumer<String> trace, ClientHistory history, RunEvents events) {
  /// Observers whose records are not used.
  public static RunObservers none() {
    return of(null, new RunEvents(null));
  }

  /// @param trace gets a line for each event; may be null
  public static RunObservers of(@Nullable Consumer<String> trace, RunEvents events) {
    return new RunObservers(new Coverage(), trace, new ClientHistory(), events);
  }
}
