package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.operator.TokenCommand;
import io.raftctl.cli.terminal.Wording;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ClusterOptionsTest {
  /// `token create` recommends the second command if it cannot print the new token.
  @Test
  void onlyThePresentTokenIsRevokedWithAnotherOne() {
    CommandLine parser = new CommandLine(new TokenCommand().spec("token"));
    parser.parseArgs("create", "-e", "a:1", "--token-file", "t");
    Wording wording = ClusterOptions.of(parser.getCommandSpec()).wording(Wording.SHELL);

    assertThat(wording.of("revoke it with 'raftctl token revoke', and use TLS"))
        .isEqualTo("revoke it with 'raftctl token -e a:1 revoke', and use TLS");
    assertThat(wording.of("revoke it with 'raftctl token revoke 3f2a91bc'"))
        .isEqualTo("revoke it with 'raftctl token -e a:1 --token-file t revoke 3f2a91bc'");
  }
}
