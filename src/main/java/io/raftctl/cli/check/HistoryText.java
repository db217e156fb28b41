package io.raftctl.cli.check;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.terminal.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;

/// Reads the text of a history file. The error for a binary file names its format.
final class HistoryText {
  /// The largest file: a Java array holds no more.
  private static final long BYTES_MAX = Integer.MAX_VALUE - 8L;

  private static final int SIGNATURE_BYTES = 6;

  /// Compression formats, by the first bytes of their files.
  private static final Map<String, String> PACKERS =
      Map.ofEntries(
          Map.entry("1f8b", "gzip"),
          Map.entry("504b0304", "zip"),
          Map.entry("28b52ffd", "zstd"),
          Map.entry("fd377a585a", "xz"),
          Map.entry("425a68", "bzip2"));

  private HistoryText() {}

  /// @param name of the file, as the user gave it
  /// @throws ClusterException if the file cannot be read or is not text
  static String read(Path path, String name) {
    try {
      if (Files.size(path) > BYTES_MAX) {
        throw ClusterException.local(name + " is larger than 2 GB", "split it by keys");
      }
      String text = TextInput.read(path);
      if (text.indexOf('\0') >= 0) {
        throw binary(
            path, name, " is binary, or UTF-16 without a byte-order mark", "save it as UTF-8");
      }
      return text;
    } catch (NoSuchFileException e) {
      throw ClusterException.local("the file " + name + " does not exist", "check its name");
    } catch (CharacterCodingException e) {
      throw binary(path, name, " is not valid UTF-8", TextInput.ADVICE);
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    }
  }

  /// Names the kind of a binary file by its first bytes.
  ///
  /// @param otherwise the end of the message for a file of unknown kind
  private static ClusterException binary(Path path, String name, String otherwise, String hint) {
    String signature = signature(path);
    if (signature.startsWith("4a455053454e")) { // JEPSEN
      return ClusterException.local(
          name + " has Jepsen's binary format", "use the history.edn beside it");
    }
    for (Map.Entry<String, String> packer : PACKERS.entrySet()) {
      if (signature.startsWith(packer.getKey())) {
        return ClusterException.local(
            name + " is compressed with " + packer.getValue(), "decompress it first");
      }
    }
    return ClusterException.local(name + otherwise, hint);
  }

  private static String signature(Path path) {
    try (InputStream file = Files.newInputStream(path)) {
      return HexFormat.of().formatHex(file.readNBytes(SIGNATURE_BYTES));
    } catch (IOException e) {
      return ""; // The caller then reports a file of unknown kind.
    }
  }
}
