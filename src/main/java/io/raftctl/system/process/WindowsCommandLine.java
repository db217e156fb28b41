package io.raftctl.system.process;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Windows gives a program its command line as one string. This class joins and splits it by the
/// rules of Microsoft's C runtime.
final class WindowsCommandLine {
  /// The words before a script for `cmd.exe`. With `/s`, it removes only the outer quotes.
  static final List<String> SHELL = List.of("cmd.exe", "/d", "/s", "/c");

  /// Arguments without spaces, quotes, wildcards and the operators of `cmd.exe`.
  private static final Pattern PLAIN = Pattern.compile("[^\\s\"*?&|<>^()]+");

  private WindowsCommandLine() {}

  /// The words for a [ProcessBuilder], which escapes no quotes by itself, and passes an argument in
  /// quotes unchanged.
  static List<String> quoted(List<String> words) {
    if (words.size() == SHELL.size() + 1 && words.subList(0, SHELL.size()).equals(SHELL)) {
      return Stream.concat(SHELL.stream(), Stream.of('"' + words.getLast() + '"')).toList();
    }
    Stream<String> arguments = words.stream().skip(1).map(WindowsCommandLine::quoted);
    return Stream.concat(Stream.of(words.getFirst()), arguments).toList();
  }

  /// Backslashes are special only before a quote, which includes the closing one.
  private static String quoted(String argument) {
    if (PLAIN.matcher(argument).matches()) {
      return argument;
    }
    return '"' + argument.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\\\"") + '"';
  }

  /// The words of a command line.
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean isInWord = false;
    boolean isInQuotes = false;
    int backslashes = 0;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      if (next == '"') {
        word.setLength(word.length() - (backslashes + 1) / 2);
        if (backslashes % 2 == 1) {
          word.append('"');
        } else if (isInQuotes && line.startsWith("\"", i + 1)) {
          word.append(line.charAt(++i));
        } else {
          isInQuotes = !isInQuotes;
        }
        isInWord = true;
      } else if (isInQuotes || (next != ' ' && next != '\t')) {
        word.append(next);
        isInWord = true;
      } else if (isInWord) {
        words.add(word.toString());
        word.setLength(0);
        isInWord = false;
      }
      backslashes = next == '\\' ? backslashes + 1 : 0;
    }
    if (isInWord) {
      words.add(word.toString());
    }
    return words;
  }

  /// Finds a program as `cmd.exe` does. Java finds only `.exe` files, but `mvn` and `npm` are
  /// `.cmd` files.
  ///
  /// @param path the value of `PATH`
  /// @return the path of the program; its name if it is not found
  static String located(String program, Path directory, String path) {
    List<String> folders = new ArrayList<>(List.of(""));
    if (!program.contains("\\") && !program.contains("/")) {
      folders.addAll(List.of(path.replace("\"", "").split(";")));
    }
    List<String> endings = new ArrayList<>(List.of(".com", ".exe", ".bat", ".cmd"));
    if (endings.stream().anyMatch(program.toLowerCase(Locale.ROOT)::endsWith)) {
      endings = List.of("");
    }
    for (String folder : folders) {
      for (String ending : endings) {
        try {
          Path file = directory.resolve(folder).resolve(program + ending);
          if (Files.isRegularFile(file)) {
            return file.toString();
          }
        } catch (InvalidPathException e) {
          // PATH often has such entries.
        }
      }
    }
    return program;
  }
}
