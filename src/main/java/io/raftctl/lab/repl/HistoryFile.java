package io.raftctl.lab.repl;

import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file that keeps the prompt's lines between sessions. No state of it ends a session.
final class HistoryFile {
  /// A larger history is corrupt, and would delay the prompt.
  private static final long BYTES_MAX = 64 << 20;

  private HistoryFile() {}

  /// Creates the file if it is missing, readable by its owner only, because lines may contain
  /// private values. A corrupt file is emptied.
  ///
  /// @return false if the file is unusable; the session then keeps no history
  static boolean prepare(Path file) {
    try {
      Files.createDirectories(file.getParent());
      if (!Files.exists(file)) {
        LocalFiles.createPrivate(file).close();
      }
      LocalFiles.makePrivate(file);
      if (!Files.isRegularFile(file)) {
        return false;
      }
      if (isCorrupt(file)) {
        Files.write(file, new byte[0]);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isCorrupt(Path file) throws IOException {
    try {
      return Files.size(file) > BYTES_MAX || Files.readString(file).contains("\0");
    } catch (CharacterCodingException e) {
      return true;
    }
  }
}
