package io.raftctl.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import java.io.IOException;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// People copy the jar alone, so it has to say what it contains.
@EndToEnd
class JarEndToEndTest {
  private static String entry(String name) throws IOException {
    try (JarFile jar = new JarFile(InstalledLauncher.JAR.toFile())) {
      assertThat(jar.getEntry(name)).as(name).isNotNull();
      return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), UTF_8);
    }
  }

  @Test
  void jarHasTheLicenceAndTheNotices() throws IOException {
    assertThat(entry("META-INF/LICENSE")).contains("Apache License");
    assertThat(entry("META-INF/NOTICE"))
        .contains("Netty", "gRPC", "Bouncy Castle", "jline")
        .containsOnlyOnce("The Prometheus Authors");
  }

  @Test
  void sbomListsTheShippedLibrariesOnly() throws IOException {
    assertThat(entry("META-INF/sbom/raftctl.cdx.json"))
        .contains(
            "CycloneDX",
            "pkg:maven/io.netty/netty-codec-http2@",
            "pkg:maven/info.picocli/picocli@" + CommandLine.VERSION)
        .doesNotContain("junit");
  }
}
