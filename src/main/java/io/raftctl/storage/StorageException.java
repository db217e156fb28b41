package io.raftctl.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The disk failed, or its content is damaged. The message is one line that names the file, the
/// problem, and the next step.
public final class StorageException extends RuntimeException {
  /// An older copy of the files may lack votes and entries that the node has acknowledged since. A
  /// single node has no other copy of its data.
  private static final String ADVICE =
      "if the other nodes have a leader, move this directory aside and start the node with"
          + " --rejoin, because an older copy of its files is not safe; otherwise see"
          + " docs/operate/recovery.md";

  private static final String START = "start the node again";

  private final String finding;
  private final String hint;

  public StorageException(String finding, String hint) {
    this(finding, hint, null);
  }

  public StorageException(String finding, String hint, @Nullable Throwable cause) {
    super(hint.isEmpty() ? finding : finding + "; " + hint, cause);
    this.finding = finding;
    this.hint = hint;
  }

  /// The error for damaged content.
  ///
  /// @param where the file, and the position in it if it is known
  public static StorageException damaged(Disk disk, String where, String what) {
    return new StorageException(disk + "/" + where + ": " + what, ADVICE);
  }

  public boolean isDamage() {
    return hint.equals(ADVICE);
  }

  public String finding() {
    return finding;
  }

  /// @param startsNode false for a command such as `recover`, which the user must repeat instead
  public String hint(boolean startsNode) {
    return startsNode ? hint : hint.replace(START, "repeat the command");
  }

  /// The error for a call that the operating system refused.
  public static StorageException failed(IOException cause) {
    String reason = String.valueOf(cause.getMessage()).replace('\n', ' ');
    // A read-only file system can be full, too, but more room would not help.
    String advice =
        cause instanceof NoRoomException && !reason.contains("Read-only file system")
            ? "make room on this file system, then " + START
            : reason.contains("permission denied")
                ? "correct its owner or mode, or choose another --data-dir"
                : "check the disk, then " + START;
    return new StorageException(reason, advice, cause);
  }
}
