package io.raftctl.lab.testraft.wire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The names that a program gives the fields of Figure 2.
public final class FieldNames {
  private final Map<String, List<String>> given = new HashMap<>();
  private final Map<String, List<Field>> known = new HashMap<>();

  /// @param text lines such as `prevLogIndex = before`. Other fields keep their usual spellings
  /// @throws IllegalArgumentException if a line is wrong
  public FieldNames(String text) {
    List<String> titles = Stream.of(Field.values()).map(field -> field.title).toList();
    for (String line : text.lines().map(raw -> raw.replaceFirst("#.*", "").strip()).toList()) {
      String[] parts = line.split("\\s*[=:]\\s*", -1);
      if (parts.length == 2 && titles.contains(parts[0]) && parts[1].matches("[^\\s,]+")) {
        given.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(plain(parts[1]));
      } else if (!line.isEmpty()) {
        String advice = "write one FIELD = NAME a line, with one of " + String.join(", ", titles);
        throw new IllegalArgumentException("wrong line '" + Packet.excerpt(line) + "'; " + advice);
      }
    }
  }

  /// The fields that a name may stand for.
  List<Field> fields(String name) {
    return known.computeIfAbsent(
        name, _ -> Stream.of(Field.values()).filter(field -> isName(field, plain(name))).toList());
  }

  private boolean isName(Field field, String name) {
    boolean isUsual =
        name.matches(field.spellings) || (field == Field.ENTRY_TERM && isName(Field.TERM, name));
    return given.containsKey(field.title) ? given.get(field.title).contains(name) : isUsual;
  }

  static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "").replace(".", "");
  }
}
