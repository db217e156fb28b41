package io.raftctl.lab.testraft.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.Problem;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/// The last lines that the nodes have logged, on the clock of the run. Any thread may call.
public final class LogLines {
  private static final int LINES_MAX = 100_000;
  private static final int LINE_BYTES_MAX = 400;

  public record Line(long micros, String node, String text) {
    @Override
    public String toString() {
      return node + " logs: " + Problem.oneLine(text);
    }
  }

  /// Splits one stream of a process into lines.
  final class Source {
    private final String node;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private Source(String node) {
      this.node = node;
    }

    void add(byte[] bytes, int count) {
      for (int i = 0; i < count; i++) {
        if (bytes[i] == '\n') {
          keep(node, line.toString(UTF_8).strip());
          line.reset();
        } else if (line.size() < LINE_BYTES_MAX) {
          line.write(bytes[i]);
        }
      }
    }
  }

  private final LongSupplier micros;
  private final Deque<Line> lines = new ArrayDeque<>();

  LogLines(LongSupplier micros) {
    this.micros = micros;
  }

  Source source(String node) {
    return new Source(node);
  }

  private synchronized void keep(String node, String text) {
    lines.add(new Line(micros.getAsLong(), node, text));
    if (lines.size() > LINES_MAX) {
      lines.removeFirst();
    }
  }

  synchronized List<Line> all() {
    return List.copyOf(lines);
  }
}
