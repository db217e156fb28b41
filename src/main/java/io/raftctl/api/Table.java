package io.raftctl.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Columns that line up.
public final class Table {
  private static final int GAP = 2;

  private final List<String[]> rows = new ArrayList<>();
  private final int[] widths;

  public Table(Object... header) {
    widths = new int[header.length];
    row(header);
  }

  /// A row has as many cells as the header.
  public void row(Object... values) {
    String[] cells = Arrays.stream(values).map(String::valueOf).toArray(String[]::new);
    assert cells.length == widths.length;
    for (int i = 0; i < cells.length; i++) {
      widths[i] = Math.max(widths[i], cells[i].length());
    }
    rows.add(cells);
  }

  /// Whether the table fits into lines of this length, perhaps with narrow gaps.
  public boolean fits(int columns) {
    return width(1) <= columns;
  }

  private int width(int gap) {
    return Arrays.stream(widths).sum() + gap * (widths.length - 1);
  }

  /// The rows, with a line feed between two of them.
  @Override
  public String toString() {
    return toString(Integer.MAX_VALUE);
  }

  /// The same with narrow gaps if the lines would otherwise be longer than `columns`.
  public String toString(int columns) {
    int gap = width(GAP) <= columns ? GAP : 1;
    List<String> lines = new ArrayList<>();
    for (String[] cells : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < cells.length; i++) {
        line.append(cells[i]);
        line.append(" ".repeat(widths[i] - cells[i].length() + gap));
      }
      lines.add(line.toString().stripTrailing());
    }
    return String.join("\n", lines);
  }
}
