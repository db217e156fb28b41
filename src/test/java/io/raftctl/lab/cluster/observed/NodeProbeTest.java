package io.raftctl.lab.cluster.observed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.security.ClientCredentials;
import org.junit.jupiter.api.Test;

class NodeProbeTest {
  /// Release 0.1.0 accepted such an address for a new member.
  @Test
  void nodeWithAnImpossibleAddressDoesNotAnswer() {
    assertThat(NodeProbe.far(ClientCredentials.NONE).status("10.0.0.300:8080")).isEmpty();
  }
}
