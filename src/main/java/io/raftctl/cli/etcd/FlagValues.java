package io.raftctl.cli.etcd;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Options;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values of etcd's flags that were given.
final class FlagValues {
  /// @param source the flag or its environment variable, for messages
  record Setting(String source, String text) {}

  private final Map<String, Setting> settings;
  private final Consumer<String> log;

  /// @param settings by the name of the flag, without hyphens
  /// @param log takes a line for each value that is ignored or changed
  FlagValues(Map<String, Setting> settings, Consumer<String> log) {
    this.settings = settings;
    this.log = log;
  }

  Map<String, Setting> settings() {
    return settings;
  }

  Consumer<String> log() {
    return log;
  }

  /// Whether the flag has a value that is not empty.
  boolean has(String flag) {
    return !text(flag, "").isEmpty();
  }

  /// Whether a switch is on. Its value is one of the words that Go or YAML 1.1 have for true and
  /// false.
  ///
  /// @throws ClusterException if its value is no such word
  boolean isOn(String flag) {
    return parse(
        flag,
        "false",
        text ->
            switch (text.toLowerCase(Locale.ROOT)) {
              case "true", "t", "1", "yes", "y", "on" -> true;
              case "false", "f", "0", "no", "n", "off" -> false;
              default -> throw new IllegalArgumentException("'" + text + "' is not true or false");
            });
  }

  /// @param standard the value if the flag is not given or empty
  String text(String flag, String standard) {
    Setting setting = settings.get(flag);
    return setting == null || setting.text.isEmpty() ? standard : setting.text;
  }

  /// @param standard the text to parse if the flag is not given or empty
  /// @param parser throws an [IllegalArgumentException] for a wrong value
  /// @throws ClusterException if the value is wrong; the message names its source
  <T> T parse(String flag, String standard, Function<String, T> parser) {
    return Options.parse(source(flag), text(flag, standard), parser);
  }

  /// The parts between commas, without empty ones.
  List<String> list(String flag) {
    return parts(text(flag, ""));
  }

  static List<String> parts(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).filter(it -> !it.isEmpty()).toList();
  }

  /// The URLs of a flag. Unix sockets are ignored.
  List<EtcdUrl> urls(String flag, String standard) {
    List<EtcdUrl> urls = new ArrayList<>();
    for (String url : parts(text(flag, standard))) {
      if (url.matches("unixs?:.*")) {
        log.accept("%s: %s is ignored, because it is a Unix socket".formatted(source(flag), url));
      } else {
        urls.add(Options.parse(source(flag), url, EtcdUrl::parse));
      }
    }
    return urls.stream().distinct().toList();
  }

  /// A whole number. Etcd takes numbers beyond raftctl's limits, so the nearest limit replaces one.
  ///
  /// @param standard the value if the flag is not given, or 0
  /// @throws ClusterException if it is no number
  long number(String flag, long standard, long min, long max) {
    BigInteger given = parse(flag, "0", FlagValues::number);
    BigInteger used = given.max(BigInteger.valueOf(min)).min(BigInteger.valueOf(max));
    if (given.signum() != 0 && !used.equals(given)) {
      log.accept("%s is %s, and raftctl uses its limit %s".formatted(source(flag), given, used));
    }
    return given.signum() == 0 ? standard : used.longValueExact();
  }

  /// Reads a number of Go, such as `1_000` or `0x10`, or one of YAML, such as `8e9`.
  private static BigInteger number(String text) {
    String plain = text.replace("_", "").replaceFirst("^0[oO]", "0");
    try {
      return plain.matches("[+-]?0[0-9xX].*")
          ? BigInteger.valueOf(Long.decode(plain))
          : new BigDecimal(plain.matches(".*[eE].{4,}") ? "" : plain).toBigIntegerExact();
    } catch (NumberFormatException | ArithmeticException e) {
      throw new IllegalArgumentException("'" + text + "' is not a whole number", e);
    }
  }

  /// The name under which a flag is given that older releases of etcd call experimental.
  String nameOf(String flag) {
    return has(flag) ? flag : "experimental-" + flag;
  }

  String source(String flag) {
    @Nullable Setting setting = settings.get(flag);
    return setting == null ? "--" + flag : setting.source;
  }
}
