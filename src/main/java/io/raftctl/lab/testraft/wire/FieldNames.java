package io.raftctl.lab.testraft.wire;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The names that a program gives the fields of Figure 2.
public final class FieldNames {
  /// `FIELD = NAME`, also with `:` or an arrow.
  private static final Pattern LINE = Pattern.compile("([\\w.-]+?)\\s*(?:[-=]>|[=:])\\s*(.+)");

  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_.$-]+(\\s*==.*)?");

  /// The user's names of each field, as they were typed.
  private final Map<Field, List<String>> given = new EnumMap<>(Field.class);

  private final Map<String, List<Field>> known = new HashMap<>();

  /// @param text lines such as `prevLogIndex = before`, in either order, or the same in JSON or
  ///   YAML. Commas separate several names. Other fields keep their usual spellings
  /// @throws IllegalArgumentException if a line is wrong
  public FieldNames(String text) {
    // A comma before the next field ends a line of JSON.
    String lines = text.replaceAll("(#|//).*", "").replaceAll(",(?=\\s*\"[^\"\n]*\"\\s*:)", "\n");
    for (String line : lines.lines().toList()) {
      String bare = line.replaceAll("[\"'`{}\\[\\];]", "").strip();
      if (!bare.isEmpty() && !add(bare)) {
        List<String> titles = Stream.of(Field.values()).map(field -> field.title).toList();
        throw new IllegalArgumentException(
            "wrong line '%s'; write one FIELD = NAME per line, with one of %s"
                .formatted(Packet.excerpt(line.strip()), String.join(", ", titles)));
      }
    }
  }

  /// Returns false if the line is wrong.
  private boolean add(String line) {
    Matcher sides = LINE.matcher(line);
    if (!sides.matches()) {
      return false;
    }
    boolean isReversed = titled(sides.group(1)).isEmpty();
    Optional<Field> field = titled(sides.group(isReversed ? 2 : 1).replace(",", ""));
    List<String> names = List.of(sides.group(isReversed ? 1 : 2).split("\\s*,\\s*"));
    if (field.isEmpty() || !names.stream().allMatch(NAME.asMatchPredicate())) {
      return false;
    }
    given.computeIfAbsent(field.get(), _ -> new ArrayList<>()).addAll(names);
    return true;
  }

  private static Optional<Field> titled(String name) {
    return Stream.of(Field.values())
        .filter(field -> plain(field.title).equals(plain(name)))
        .findFirst();
  }

  boolean isGiven(Field field) {
    return given.containsKey(field);
  }

  /// The answers that a status stands for, by lines such as `success = Status == 1`.
  Map<Field, Boolean> answers(String name, Object value) {
    Map<Field, Boolean> answers = new EnumMap<>(Field.class);
    for (Field field : List.of(Field.GRANTED, Field.SUCCESS)) {
      for (String own : given.getOrDefault(field, List.of())) {
        String[] sides = own.split("\\s*==\\s*", 2);
        if (sides.length == 2 && plain(sides[0]).equals(name)) {
          answers.merge(field, sides[1].equals(value.toString()), Boolean::logicalOr);
        }
      }
    }
    return answers;
  }

  /// The fields that a name may stand for.
  List<Field> fields(String name) {
    return known.computeIfAbsent(
        name, _ -> Stream.of(Field.values()).filter(field -> isName(field, plain(name))).toList());
  }

  private boolean isName(Field field, String name) {
    List<String> own = given.get(field);
    if (own != null) {
      return own.stream().map(FieldNames::plain).anyMatch(name::equals);
    }
    return name.matches(field.spellings) || (field == Field.ENTRY_TERM && isName(Field.TERM, name));
  }

  /// The user's lines whose names no message has had so far.
  public List<String> unused() {
    List<String> seen = known.keySet().stream().map(FieldNames::plain).toList();
    List<String> lines = new ArrayList<>();
    given.forEach((field, names) ->
        names.stream()
            .filter(name -> !seen.contains(plain(name.replaceFirst("\\s*==.*", ""))))
            .forEach(name -> lines.add(field.title + " = " + name)));
    return lines;
  }

  static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "").replace(".", "");
  }
}
