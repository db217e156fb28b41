package io.raftctl.cli.store;

import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import picocli.CommandLine.Model.OptionSpec;

/// Options that several commands of this package have.
final class StoreOptions {

  private StoreOptions() {}

  /// An optional number that is not negative.
  static OptionSpec number(Syntax syntax, String name, String description) {
    return syntax.parsed(name, "N", description, StoreOptions::parseNumber);
  }

  static long parseNumber(String text) {
    return Options.wholeNumber(
        text, 0, Long.MAX_VALUE, "'" + text + "' is not a whole number of 0 or more");
  }

  static Long parseLease(String text) {
    if (!text.matches("0*[1-9A-Fa-f][0-9A-Fa-f]{0,15}")) { // Not 0, and at most 64 bits.
      throw new IllegalArgumentException(
          "'" + text + "' is not the id of a lease, such as 694d5765fc71500b");
    }
    return Long.parseUnsignedLong(text, 16);
  }

  /// The value of an option for a number or a lease; 0 if it is not given.
  static long number(OptionSpec option) {
    return Options.valueOr(option, 0L);
  }

  /// All keys that start with the prefix. The key of a request cannot be empty, so an empty prefix
  /// begins with the first possible key.
  static KeyRange prefix(Bytes prefix) {
    return prefix.isEmpty() ? KeyRange.from(Bytes.wrap(new byte[1])) : KeyRange.prefix(prefix);
  }
}
