package io.raftctl.lab;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A constant of an enum that users write as a word, on the command line or in a file.
public interface Named {
  String name();

  /// Such as `lease-lock` for `LEASE_LOCK`.
  default String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static List<String> words(Named[] all) {
    return Stream.of(all).map(Named::word).toList();
  }

  /// The words for a message, separated by commas.
  static String choices(Named[] all) {
    return String.join(", ", words(all));
  }

  static <N extends Named> Optional<N> find(N[] all, String word) {
    return Stream.of(all).filter(it -> it.word().equals(word)).findFirst();
  }
}
