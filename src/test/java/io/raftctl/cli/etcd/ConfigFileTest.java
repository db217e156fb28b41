package io.raftctl.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Syntax;
import io.raftctl.server.NodeSettings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
  private static final Map<String, String> ENV =
      Map.of("ETCD_CONFIG_FILE", "etcd.yml", "ETCD_DATA_DIR", "ignored");

  @TempDir private Path folder;
  private final List<String> log = new ArrayList<>();

  private FlagValues values(String text, String charset) throws IOException {
    Files.writeString(folder.resolve("etcd.yml"), text, Charset.forName(charset));
    return new EtcdFlags(new Syntax()).values(ENV, folder, log::add);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void fileReplacesFlagsAndVariables(String charset) throws Exception {
    String text =
        """
        \uFEFF# A comment.
        name: 'infra'

        wal-dir:
        log-outputs: [stderr]
        watch-progress-notify-interval: 5000000000
        colour: blue
        client-transport-security:
        peer-transport-security:
          cert-file: peer.crt
          auto-tls: false
        """;
    FlagValues values = values(text.replace("\n", "\r\n"), charset);
    assertThat(values.text("peer-cert-file", "")).isEqualTo("peer.crt");
    NodeSettings settings = FlagSettings.of(values, folder, log::add);
    assertThat(settings.data()).isEqualTo(folder.resolve("infra.etcd/member"));
    assertThat(settings.etcd().progressInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(log)
        .containsExactly(
            "etcd.yml, line 7: colour is ignored, because etcd has no such setting",
            "etcd.yml, line 5: log-outputs is ignored, because it has no effect in raftctl");
  }

  @Test
  void fileIsReadAsEtcdReadsIt() throws Exception {
    String text =
        """
        common: &tls
          client-cert-auth: no
          auto-tls: Off
        name: first
        Name: last
        proxy: off
        quota-backend-bytes: 8e9
        listen-client-urls: http://127.0.0.1:2379,http://127.0.0.2:2379
        listen-peer-urls: http://127.0.0.1:2380,http://127.0.0.2:2380
        initial-advertise-peer-urls: http://127.0.0.2:2380
        socket-options:
          reuse-port: true
        client-transport-security:
          <<: *tls
        ---
        name: second document
        """;
    FlagValues values = values(text, "UTF-8");
    NodeSettings settings = FlagSettings.of(values, folder, log::add);

    assertThat(values.text("auto-tls", "")).isEqualTo("Off");
    assertThat(settings.id().value()).isEqualTo("last");
    assertThat(settings.etcd().quotaBytes()).isEqualTo(8_000_000_000L);
    assertThat(settings.network().listen()).hasToString("127.0.0.2:2380");
    assertThat(settings.etcd().members()).singleElement().hasToString("127.0.0.1:2380");
    assertThat(settings.etcd().attributes().clientUrls()).containsExactly("http://localhost:2379");
    assertThat(values("# only a comment", "UTF-8").has("name")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "name: a/election-timeout: soon | line 2: election-timeout: 'soon' is not a whole number",
        "name: a/  data-dir: b          | line 2: mapping values are not allowed",
        "name:/  first: a               | line 2: expected a single value",
        "ETCD_NAME=a                    | line 1: expected lines of the form",
        "name: &a [*a]                  | line 1: expected a single value",
        "name: a/proxy: on              | does not support etcd.yml, line 2: proxy=on",
        "&a {<<: *a}                    | line 1: expected lines of the form",
      })
  void wrongFileGetsItsLineAndCause(String lines, String message) {
    assertThatThrownBy(
            () -> FlagSettings.of(values(lines.replace('/', '\n'), "UTF-8"), folder, log::add))
        .isInstanceOf(ClusterException.class)
        .hasMessageContaining(message);
  }

  @Test
  void hugeOrDeepFileIsRefused() {
    assertThatThrownBy(() -> values("#".repeat(70_000), "UTF-8")).hasMessageContaining("64 KiB");
    assertThatThrownBy(() -> values("name: " + "[".repeat(30_000), "UTF-8"))
        .isInstanceOf(ClusterException.class);
  }
}
