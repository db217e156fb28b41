package io.raftctl.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Keeps arguments and variables in strings without a loss, also if they are not UTF-8.
///
/// In such a string, each byte from 0x80 on is a low surrogate without its partner. No text has
/// these characters.
public final class RawText {
  private static final int SURROGATES = 0xDC00;

  private RawText() {}

  /// Splits bytes into the strings that end with a zero byte, as in `/proc/self/cmdline`.
  public static List<String> split(byte[] bytes) {
    List<String> strings = new ArrayList<>();
    for (int start = 0, end = 0; end < bytes.length; end++) {
      if (bytes[end] == 0) {
        strings.add(decode(Arrays.copyOfRange(bytes, start, end)));
        start = end + 1;
      }
    }
    return strings;
  }

  private static String decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    if (Arrays.equals(text.getBytes(UTF_8), bytes)) {
      return text;
    }
    char[] characters = new String(bytes, ISO_8859_1).toCharArray();
    for (int i = 0; i < characters.length; i++) {
      characters[i] = (char) (characters[i] < 0x80 ? characters[i] : SURROGATES + characters[i]);
    }
    return new String(characters);
  }

  static byte[] encode(String string) {
    if (isText(string)) {
      return string.getBytes(UTF_8);
    }
    byte[] bytes = new byte[string.length()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) string.charAt(i);
    }
    return bytes;
  }

  /// Whether the bytes of the string were UTF-8.
  public static boolean isText(String string) {
    return UTF_8.newEncoder().canEncode(string);
  }
}
