package io.raftctl.cli.terminal;

import java.util.HexFormat;

/// The characters with which a user's text could move the cursor of a terminal, or clear its
/// screen. Tabs and line ends are harmless.
public final class ControlCharacters {
  private ControlCharacters() {}

  public static boolean occurIn(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (Character.isISOControl(text.charAt(at)) && isAt(at, text)) {
        return true;
      }
    }
    return false;
  }

  /// The text with an escape of JSON in place of each one.
  public static String escaped(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); at++) {
      if (isAt(at, text)) {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(text.charAt(at)));
      } else {
        escaped.append(text.charAt(at));
      }
    }
    return escaped.toString();
  }

  private static boolean isAt(int at, String text) {
    char each = text.charAt(at);
    return Character.isISOControl(each)
        && each != '\t'
        && each != '\n'
        && !text.startsWith("\r\n", at);
  }
}
