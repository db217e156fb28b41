package io.raftctl.lab.page.explanation;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.lab.page.DataPage;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The texts of all sentences, and the forms of the values in them.
///
/// In a text, `{x}` stands for a value, or for nodes by their ids. `{x|is|are}` stands for `is` if
/// `x` is the number 1 or a single node, and otherwise for `are`.
public final class Texts {
  private static final Pattern PLACE = Pattern.compile("\\{(\\w+)(?:\\|([^|}]*)\\|([^|}]*))?\\}");

  /// `"a b"` is one word of a command.
  private static final Pattern WORD = Pattern.compile("\"(?:\\\\[^\n]|[^\"\\\\])*\"|[^ \t\r\n]+");

  private static final JsonObject ALL =
      Objects.requireNonNull(Json.object(DataPage.resource("cluster/texts.json")), "texts.json");

  private Texts() {}

  private static JsonObject template(String name) {
    return Objects.requireNonNull(ALL.getObject("sentences").getObject(name), name);
  }

  /// A part of a sentence.
  static String phrase(String name, Map<String, ?> values) {
    return PLACE
        .matcher(Objects.requireNonNull(template(name).getString("text")))
        .replaceAll(place -> Matcher.quoteReplacement(fill(place, values)));
  }

  private static String fill(MatchResult place, Map<String, ?> values) {
    Object value = Objects.requireNonNull(values.get(place.group(1)), place.group());
    if (place.group(2) != null) {
      long count = value instanceof Collection<?> many ? many.size() : ((Number) value).longValue();
      return place.group(count == 1 ? 2 : 3);
    }
    return value instanceof Collection<?> nodes ? named(nodes) : value.toString();
  }

  /// A whole sentence with its rule.
  public static Sentence say(String name, Map<String, ?> values) {
    JsonObject template = template(name);
    String rule = template.getString("rule");
    return new Sentence(
        template.getString("kind", ""),
        template.getBoolean("minor"),
        upper(phrase(name, values)),
        rule == null ? "" : Objects.requireNonNull(ALL.getObject("rules").getString(rule), rule),
        null);
  }

  public static Sentence say(String name) {
    return say(name, Map.of());
  }

  /// The explanations of the words in a text that a reader of the paper may not know.
  public static List<String> meanings(String text) {
    JsonObject words = ALL.getObject("words");
    return words.keySet().stream().filter(text::contains).map(words::getString).toList();
  }

  static String upper(String text) {
    return text.isEmpty()
        ? text
        : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }

  private static String named(Collection<?> nodes) {
    List<String> ids = nodes.stream().map(Object::toString).toList();
    return switch (ids.size()) {
      case 0 -> "no nodes";
      case 1 -> "node " + ids.getFirst();
      default ->
          "nodes %s and %s"
              .formatted(String.join(", ", ids.subList(0, ids.size() - 1)), ids.getLast());
    };
  }

  static String range(long first, long last) {
    return first == last
        ? "entry " + first
        : "entries %d %s %d".formatted(first, last - first > 1 ? "to" : "and", last);
  }

  static String duration(long micros) {
    long tenths = (micros + 50_000) / 100_000;
    return micros < 1_000_000
        ? (micros + 500) / 1_000 + " ms"
        : "%d.%d s".formatted(tenths / 10, tenths % 10);
  }

  /// A command in short: `put x 3` becomes x=3.
  static String brief(String command) {
    List<String> words = WORD.matcher(command).results().map(it -> it.group()).toList();
    if (words.size() < 2) {
      return command;
    }
    List<String> values = words.subList(2, words.size());
    return switch (words.getFirst()) {
      case "put" -> words.get(1) + "=" + String.join(" ", values);
      case "del" -> "−" + words.get(1);
      default -> command;
    };
  }

  /// The name of an entry, with its term and content if they are known.
  static String entry(long term, long index, @Nullable String content) {
    if (content != null) {
      return phrase(
          "entry.content", Map.of("term", term, "index", index, "content", brief(content)));
    }
    return phrase(term > 0 ? "entry.term" : "entry", Map.of("term", term, "index", index));
  }
}
