package io.raftctl.api.file;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.system.file.MalformedTextException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/// Explains why a file could not be read or written, and what to do.
public final class FileErrors {
  private FileErrors() {}

  /// The failure of an action on a file or directory of this machine.
  ///
  /// @param action such as "cannot write FILE"
  public static ClusterException failed(String action, IOException e) {
    String hint = hint(e);
    return failed(action, e, hint.isEmpty() ? "check the disk and the system's log" : hint);
  }

  /// The same with a hint of the caller. Malformed text has the same error in each action.
  public static ClusterException failed(String action, IOException e, String hint) {
    return e instanceof MalformedTextException
        ? new ClusterException(problem(e))
        : ClusterException.local(action + ": " + reason(e), hint);
  }

  /// The problem of a command that has failed with this error. An error of our own has its hint
  /// after the last semicolon.
  public static Problem problem(IOException e) {
    if (e instanceof MalformedTextException) {
      return new Problem(ErrorCode.USAGE, reason(e), hint(e));
    }
    return Problem.of(ErrorCode.FAILED, describe(e)).orHint(hint(e));
  }

  /// The file's name, if the error has it, and the reason.
  public static String describe(IOException e) {
    return e instanceof FileSystemException it ? it.getFile() + ": " + reason(e) : reason(e);
  }

  public static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> "there is no such file or directory";
      case AccessDeniedException _ -> "permission denied";
      case FileAlreadyExistsException _ -> "there is a file in its place";
      case NotDirectoryException _ -> "it is not a directory";
      case FileSystemException it when it.getReason() != null -> it.getReason();
      default -> Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
    };
  }

  /// Advice about the error; empty if the reason does not suggest any.
  private static String hint(IOException e) {
    String reason = reason(e);
    return switch (e) {
      case NoSuchFileException _ -> "check the name";
      case AccessDeniedException _ -> "correct its owner or mode, or name another one";
      case FileAlreadyExistsException _ -> "move it away, or name another one";
      case NotDirectoryException _ -> "name a directory";
      case MalformedTextException _ ->
          "if it is text, convert it, as with: iconv -f WINDOWS-1252 -t UTF-8";
      case IOException _
          when reason.matches(".*(No space left on device|quota exceeded|not enough space).*") ->
          "make room on this file system";
      case IOException _ when reason.contains("Read-only file system") ->
          "choose a place on another file system";
      default -> "";
    };
  }
}
