package io.raftctl.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.Endpoints;
import io.raftctl.security.ClientCredentials;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ClientOptionsTest {
  private static Duration timeout(int slow, String... arguments) {
    Syntax syntax = new Syntax();
    ClientOptions options = new ClientOptions(syntax);
    new CommandLine(syntax.spec()).parseArgs(arguments);
    return options.timeout(
        new Endpoints(List.of(Endpoints.DEFAULT), "the test", slow, null, ClientCredentials.NONE));
  }

  @Test
  void defaultTimeLimitGrowsWithASlowCluster() {
    assertThat(timeout(1)).isEqualTo(Duration.ofSeconds(5));
    assertThat(timeout(20)).isEqualTo(Duration.ofSeconds(100));
    assertThat(timeout(20, "--timeout=3s")).isEqualTo(Duration.ofSeconds(3));
  }
}
