package io.raftctl.api.file;

/// An action that runs at the end of this process, unless it is unset before.
public final class AtExit {

  private final Thread work;

  public AtExit(Thread work) {
    this.work = work;
  }

  public AtExit(String name, Runnable work) {
    this(new Thread(work, name));
  }

  /// Returns false if the process is ending already.
  public boolean set() {
    try {
      Runtime.getRuntime().addShutdownHook(work);
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }

  /// Returns false if the process is ending already, so that the action has started.
  public boolean unset() {
    try {
      Runtime.getRuntime().removeShutdownHook(work);
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }
}
