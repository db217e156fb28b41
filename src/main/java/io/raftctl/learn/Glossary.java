package io.raftctl.learn;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The words of Raft, for `raftctl help WORD`. docs/learn/course.md has the same table.
public final class Glossary {
  /// @param meaning one or more sentences, with the section of the paper
  public record Word(String name, String meaning) {}

  private Glossary() {}

  /// In alphabetical order.
  public static List<Word> all() throws IOException {
    try (InputStream file = Glossary.class.getResourceAsStream("glossary.txt")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split(": ", 2))
          .map(parts -> new Word(parts[0], parts[1]))
          .toList();
    }
  }

  /// The word with this name, in any case and with or without hyphens; null if there is none.
  public static @Nullable Word find(String name) throws IOException {
    return all().stream().filter(it -> plain(it.name).equals(plain(name))).findAny().orElse(null);
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[- _]", "");
  }
}
