package io.raftctl.cli.node;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.JsonData;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.ControlCharacters;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/// The log of a node on standard error, as text or as one object of JSON a line.
public final class ConsoleLog implements NodeLog {
  /// The levels, from the lowest one.
  public enum Level {
    DEBUG,
    INFO,
    WARN,
    ERROR;

    /// @throws IllegalArgumentException if there is no such level
    public static Level parse(String word) {
      return valueOf(Options.oneOf(word, LEVELS.toArray(String[]::new)).toUpperCase(Locale.ROOT));
    }
  }

  private final LogOutput output;
  private final String node;
  private volatile Level lowest;
  private final boolean isJson;

  /// @param lowest lines of a lower level are left out
  public ConsoleLog(Console console, String node, Level lowest, boolean isJson) {
    this.node = node;
    this.lowest = lowest;
    this.isJson = isJson;
    this.output = new LogOutput(console.err(), this::droppedNotice);
  }

  @Override
  public void setLevel(String level) {
    lowest = Level.parse(level);
  }

  @Override
  public void error(String line) {
    write(Level.ERROR, line);
  }

  @Override
  public void warn(String line) {
    write(Level.WARN, line);
  }

  @Override
  public void accept(String line) {
    write(Level.INFO, line);
  }

  @Override
  public void debug(String line) {
    write(Level.DEBUG, line);
  }

  @Override
  public boolean showsDebug() {
    return lowest == Level.DEBUG;
  }

  @Override
  public Optional<Duration> blockedTime() {
    return output.blockedTime();
  }

  private void write(Level level, String line) {
    if (level.compareTo(lowest) >= 0) {
      output.write(format(level, line));
    }
  }

  private String droppedNotice(long count) {
    return format(
        Level.WARN, "dropped %d log lines, because nothing has read them".formatted(count));
  }

  private String format(Level level, String line) {
    String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
    String word = level.name().toLowerCase(Locale.ROOT);
    String text =
        isJson
            ? JsonWriter.string(
                JsonData.of("level", word).and("ts", time).and("node", node).and("msg", line))
            : time + " " + word + " node " + node + ": " + ControlCharacters.escaped(line);
    return text + "\n";
  }
}
