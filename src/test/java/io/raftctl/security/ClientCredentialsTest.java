package io.raftctl.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClientCredentialsTest {
  /// As with `bench command`, which starts a cluster in plain text.
  @Test
  void childGetsNoVariablesOfAnotherCluster() {
    Map<String, String> environment = new TreeMap<>(Map.of("HOME", "/home/ann"));
    ClientCredentials.VARIABLES.forEach(name -> environment.put(name, "other"));

    ClientCredentials.NONE.passTo(environment);

    assertThat(environment).containsOnlyKeys("HOME");
  }
}
