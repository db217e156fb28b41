package io.raftctl.apis;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The file `apis.txt`, whose first lines describe its form. A run changes the answers in its
/// cells, and [#text] is then the file with these answers.
final class Table {
  private static final Pattern NAME = Pattern.compile("(\\[.+?]) = (.*)");
  private static final Pattern STEP = Pattern.compile("(given|then|finally) .*");
  private static final Pattern ROW = Pattern.compile("  (both|leader|follower) +([a-z ]+): ?(.*)");

  /// Requests that mean the same, and the steps that run before and after each of their cells.
  record Topic(String title, List<String> stepLines) {
    List<String> steps(String keyword) {
      return stepLines.stream()
          .filter(line -> line.startsWith(keyword + " "))
          .map(line -> line.substring(keyword.length() + 1))
          .toList();
    }
  }

  /// A request through one API, and its answers.
  record Entry(Topic topic, String request, List<Cell> cells) {}

  /// The answers to one client at one node. They are empty until they are recorded.
  static final class Cell {
    final Identity client;
    final boolean isAtLeader;
    String answer;

    Cell(Identity client, boolean isAtLeader, String answer) {
      this.client = client;
      this.isAtLeader = isAtLeader;
      this.answer = answer;
    }
  }

  /// All lines except the rows.
  private final List<String> lines = new ArrayList<>();

  /// The entries by the positions of their requests in [#lines].
  private final Map<Integer, Entry> entries = new LinkedHashMap<>();

  private final Map<String, String> names = new LinkedHashMap<>();

  Table(List<String> file) {
    Topic topic = new Topic("", new ArrayList<>());
    for (String line : file) {
      if (line.startsWith(" ")) {
        addRow(line, entries.get(lines.size() - 1).cells());
        continue;
      }
      Matcher name = NAME.matcher(line);
      if (line.startsWith("== ")) {
        topic = new Topic(line.substring(3), new ArrayList<>());
      } else if (name.matches()) {
        names.put(name.group(2), name.group(1));
      } else if (STEP.matcher(line).matches()) {
        topic.stepLines().add(line);
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        entries.put(lines.size(), new Entry(topic, line, new ArrayList<>()));
      }
      lines.add(line);
    }
  }

  private static void addRow(String line, List<Cell> cells) {
    Matcher row = ROW.matcher(line);
    if (!row.matches()) {
      throw new IllegalArgumentException("this is not a row: " + line);
    }
    List<Identity> clients =
        row.group(2).equals("everyone")
            ? List.of(Identity.values())
            : Arrays.stream(row.group(2).toUpperCase(Locale.ROOT).split(" "))
                .map(Identity::valueOf)
                .toList();
    for (Identity client : clients) {
      for (boolean isAtLeader : List.of(true, false)) {
        if (!row.group(1).equals(isAtLeader ? "follower" : "leader")) {
          cells.add(new Cell(client, isAtLeader, row.group(3)));
        }
      }
    }
  }

  List<Entry> entries() {
    return List.copyOf(entries.values());
  }

  /// An answer in which the names of the table stand for their texts.
  String abbreviated(String answer) {
    String text = answer;
    for (Map.Entry<String, String> name : names.entrySet()) {
      text = text.replace(name.getKey(), name.getValue());
    }
    return text;
  }

  String text() {
    List<String> file = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      file.add(lines.get(i));
      if (entries.containsKey(i)) {
        file.addAll(rows("", entries.get(i).cells(), cell -> cell.answer));
      }
    }
    return String.join("\n", file) + "\n";
  }

  /// The rows for some cells. Cells with the same answer share a row.
  static List<String> rows(String mark, List<Cell> cells, Function<Cell, String> answer) {
    record Place(String nodes, String answer) {}
    Map<Place, List<Identity>> rows = new LinkedHashMap<>();
    for (Identity client : Identity.values()) {
      List<Cell> own = cells.stream().filter(cell -> cell.client == client).toList();
      boolean isSame = own.size() == 2 && own.stream().map(answer).distinct().count() == 1;
      for (Cell cell : isSame ? own.subList(0, 1) : own) {
        String nodes = isSame ? "both" : cell.isAtLeader ? "leader" : "follower";
        rows.computeIfAbsent(new Place(nodes, answer.apply(cell)), _ -> new ArrayList<>())
            .add(client);
      }
    }
    List<String> lines = new ArrayList<>();
    rows.forEach((place, clients) ->
        lines.add("  %s%-8s %s: %s".formatted(mark, place.nodes, words(clients), place.answer)));
    return lines;
  }

  private static String words(List<Identity> clients) {
    return clients.size() == Identity.values().length
        ? "everyone"
        : clients.stream().map(Identity::word).collect(Collectors.joining(" "));
  }
}
