package io.raftctl.cli.snapshot;

import io.raftctl.cli.command.Options;
import io.raftctl.storage.RestoreOptions;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The options of all commands that make a new cluster from the data of another one.
public final class RestoreFlags {
  private final OptionSpec keepRevision =
      Options.flag("--keep-revision", "Do not raise the restored revision; fences may repeat.");
  private final OptionSpec dropTokens =
      Options.flag("--drop-tokens", "Revoke all restored access tokens.");

  public CommandSpec addTo(CommandSpec spec) {
    return spec.addOption(keepRevision).addOption(dropTokens);
  }

  public OptionSpec[] all() {
    return new OptionSpec[] {keepRevision, dropTokens};
  }

  public RestoreOptions chosen() {
    return new RestoreOptions(!Options.isSet(keepRevision), Options.isSet(dropTokens));
  }
}
