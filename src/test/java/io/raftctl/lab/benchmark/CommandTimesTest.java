package io.raftctl.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.Endpoints;
import io.raftctl.client.stream.ScriptedStreamNode;
import io.raftctl.client.stream.ScriptedStreamNode.Answer;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandTimesTest {
  private static Path launcher(Path folder, String script) throws IOException {
    Path launcher = Files.writeString(folder.resolve("raftctl"), "#!/bin/sh\n" + script + "\n");
    return Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
  }

  /// The benchmark itself uses another cache than the commands that it measures.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cacheIsThatOfTheMeasuredCommands(boolean cached, @TempDir Path folder) throws Exception {
    Path launcher = launcher(folder, "[ $1 != version ] || echo '{\"aotCache\":" + cached + "}'");
    try (ScriptedStreamNode node = new ScriptedStreamNode(_ -> Answer.DONE)) {
      Endpoints endpoints = Endpoints.find(List.of(node.endpoint().toString()), Map.of(), folder);

      CommandTimes times = CommandTimes.measure(launcher, endpoints, 1);

      assertThat(times.cached()).isEqualTo(cached);
      assertThat(times.get()).hasSize(1);
    }
  }

  /// At the prompt of a cluster with TLS, the temporary cluster uses TLS, too.
  @Test
  void commandsUseTheCertificatesOfTheEndpoints(@TempDir Path folder) throws Exception {
    CertificateAuthority.create(folder);
    Path authorities = folder.resolve("ca.crt");
    Path launcher = launcher(folder, "env >\"$0.env\"");
    TlsIdentity identity = TlsIdentity.load(new TlsFiles(null, null, authorities), _ -> {});
    Endpoints cluster =
        Endpoints.parse("127.0.0.1:7001", "bench").with(ClientCredentials.of(identity));

    CommandTimes.time(launcher, cluster, "get", "bench");

    assertThat(Files.readAllLines(folder.resolve("raftctl.env")))
        .contains("RAFTCTL_ENDPOINTS=127.0.0.1:7001", "RAFTCTL_TLS_CA=" + authorities);
  }
}
