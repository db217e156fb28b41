package io.raftctl.cli.snapshot;

import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.storage.RestoreOptions;
import picocli.CommandLine.Model.OptionSpec;

/// The options of all commands that make a new cluster from the data of another one.
public final class RestoreFlags {
  private final OptionSpec keepRevision;
  private final OptionSpec dropTokens;

  public RestoreFlags(Syntax syntax) {
    keepRevision =
        syntax.flag(
            "--keep-revision", "Do not raise the restored revision; fencing tokens may repeat.");
    dropTokens = syntax.flag("--drop-tokens", "Revoke all restored access tokens.");
  }

  public OptionSpec[] all() {
    return new OptionSpec[] {keepRevision, dropTokens};
  }

  public RestoreOptions chosen() {
    return new RestoreOptions(!Options.isSet(keepRevision), Options.isSet(dropTokens));
  }
}
