package io.raftctl.cli.store;

import io.raftctl.api.file.AtExit;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.client.store.Candidate;

/// A candidate of this process, and the command that relies on its key. [#close] deletes the key.
/// If a signal ends the process, the key is deleted too, but only after the command was ended.
final class Candidacy implements AutoCloseable {
  private final Candidate candidate;
  private final CommandRun command = new CommandRun();
  private final AtExit atExit = new AtExit("leave", this::leaveAtExit);

  Candidacy(Candidate candidate) {
    this.candidate = candidate;
    boolean _ = atExit.set(); // Otherwise the command does not start, and the lease ends by itself.
  }

  Candidate candidate() {
    return candidate;
  }

  CommandRun command() {
    return command;
  }

  /// Deletes the key once the command and all processes that it has started have ended.
  void leaveAtExit() {
    command.end();
    candidate.close();
  }

  /// Deletes the key. The command must have ended.
  @Override
  public void close() {
    if (atExit.unset()) {
      candidate.close();
    }
  }
}
