package io.raftctl.storage;

import java.io.IOException;

/// The file system is full, or this user's quota is used up.
///
/// If it happens while existing bytes are overwritten, it is an error like others: the number of
/// bytes written is unknown. If it happens while a new file is created, the file may be removed and
/// created again later.
public final class NoRoomException extends IOException {
  public NoRoomException(String message) {
    super(message);
  }

  public NoRoomException(String message, Throwable cause) {
    super(message, cause);
  }
}
