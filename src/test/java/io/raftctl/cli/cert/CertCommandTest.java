package io.raftctl.cli.cert;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.NeedsRoot;
import io.raftctl.testing.SmallDisk;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertCommandTest {
  @TempDir private Path folder;

  private Run run(String line) {
    return new Shell(InputStream.nullInputStream(), Map.of(), folder).run(line.split(" "));
  }

  @Test
  void certificatesAreMadeAndRenewed() throws Exception {
    assertThat(run("cert init").code()).isEqualTo(ExitCode.DONE);
    assertThat(run("cert issue 1 2 --host db1,10.0.0.2").code()).isEqualTo(ExitCode.DONE);
    assertThat(run("cert issue --client ann --role read,break --days 2").out())
        .contains("1     node 1", "client ann", "db1,10.0.0.2");
    for (String secret : new String[] {"ca.key", "1.key", "ann.key"}) {
      assertThat(Files.getPosixFilePermissions(folder.resolve("certs").resolve(secret)))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    byte[] first = Files.readAllBytes(folder.resolve("certs/1.key"));
    byte[] second = Files.readAllBytes(folder.resolve("certs/2.key"));
    assertThat(run("cert renew 1").code()).isEqualTo(ExitCode.DONE);
    assertThat(folder.resolve("certs/1.key"))
        .satisfies(it -> assertThat(Files.readAllBytes(it)).isNotEqualTo(first));
    assertThat(Files.readAllBytes(folder.resolve("certs/2.key"))).isEqualTo(second);
    JsonObject all = JsonParser.object().from(run("cert ls -o json").out());
    assertThat(all.getArray("certificates").getObject(0).getArray("hosts"))
        .containsExactly("db1", "10.0.0.2");
    assertThat(all.getArray("certificates").getObject(2).getArray("roles"))
        .containsExactlyInAnyOrder("read", "break");
  }

  @Test
  void authorityNeedsAFolder() throws Exception {
    Files.createFile(folder.resolve("taken"));

    assertThat(run("cert init --dir taken").err())
        .endsWith("taken is a file; choose another --dir\n");
  }

  /// docs/operate/security.md says to keep the key elsewhere. All nodes trust the certificate.
  @Test
  void authorityWhoseKeyIsElsewhereIsNotReplaced() throws Exception {
    run("cert init");
    Files.delete(folder.resolve("certs/ca.key"));
    String certificate = Files.readString(folder.resolve("certs/ca.crt"));

    Run refused = run("cert init");

    assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("certs has a CA already");
    assertThat(folder.resolve("certs/ca.crt")).hasContent(certificate);
  }

  /// A key without its certificate would block the next try.
  @Test
  @NeedsRoot
  void fullDiskLeavesNoHalfOfAnAuthority() throws Exception {
    String missing = SmallDisk.missing(folder);
    assumeTrue(missing.isEmpty(), missing);
    try (SmallDisk disk = SmallDisk.on(folder, 1)) {
      int roomForTwoFiles = 2 * 4096; // The first one is .gitignore.
      Files.write(folder.resolve("ballast"), new byte[(int) disk.free() - roomForTwoFiles]);

      assertThat(run("cert init").err())
          .hasLineCount(1)
          .contains("cannot write", "ca.crt: No space left on device");

      disk.makeRoom();
      assertThat(run("cert init").code()).isEqualTo(ExitCode.DONE);
    }
  }

  /// A directory in the place of a key stops the command as a full disk does.
  @Test
  void issueThatFailsHalfwayCanBeRepeated() throws Exception {
    run("cert init");
    Path obstacle = Files.createDirectory(folder.resolve("certs/2.key"));
    assertThat(run("cert issue 1 2 --host h").code()).isEqualTo(ExitCode.FAILED);

    Files.delete(obstacle);
    assertThat(run("cert issue 1 2 --host h").code()).isEqualTo(ExitCode.DONE);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "cert init                            | certs has a CA already",
        "cert init x                          | 'cert init' takes no names",
        "cert ls 1                            | 'cert ls' takes no names",
        "cert init --days 30                  | a CA is always valid for 3650 days",
        "cert issue x --client --host h       | --host is for nodes; leave it out with --client",
        "cert issue                           | no name is given; give the ids of nodes",
        "cert issue 2                         | --host is missing",
        "cert issue 2 --host db2:8080         | 'db2:8080' is not a host; use a name or an IP",
        "cert issue 2 --host https://db2      | 'https://db2' is not a host",
        "cert issue 2 --host 10.0.0.300       | '10.0.0.300' is not a host; use a name or an IP",
        "cert issue 2 --host h,,db2           | '' is not a host",
        "cert issue 1 --host h                | certs/1.crt exists; replace it with",
        "cert issue ca --host h               | 'ca' cannot be the name of a certificate",
        "cert issue ../x --client             | '../x' cannot be the name of a certificate",
        "cert issue 2 --host h --role read    | --role is for clients; add --client",
        "cert issue x --client --role root    | 'root' is not a role; use read, write",
        "cert issue x --client --role=        | '' is not a role; use read, write",
        "cert issue x --client --role ,       | '' is not a role; use read, write",
        "cert issue 2 --host h --days 0       | --days must be from 1 to 3650",
        "cert renew ca                        | there is no certificate 'ca' to renew",
        "cert renew 7                         | there is no certificate '7' to renew",
      })
  void wrongRequestsAreRefused(String line, String error) {
    run("cert init");
    run("cert issue 1 --host h");
    Run refused = run(line.strip().replaceAll(" +", " "));
    assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).hasLineCount(1).contains(error);
  }

  /// While one authority replaces another, `ca.crt` contains the certificates of both.
  @Test
  void authorityThatOwnsTheKeyIsTheIssuer() throws Exception {
    run("cert init");
    run("cert init --dir next");
    Path certificates = folder.resolve("next/ca.crt");
    Files.writeString(
        certificates,
        Files.readString(folder.resolve("certs/ca.crt")) + Files.readString(certificates));
    assertThat(run("cert issue 1 --host h --dir next").code()).isEqualTo(ExitCode.DONE);
    TlsFiles files =
        new TlsFiles(folder.resolve("next/1.crt"), folder.resolve("next/1.key"), certificates);
    X509Certificate issued = TlsIdentity.load(files, _ -> {}).certificate();
    CertificateFactory reader = CertificateFactory.getInstance("X.509");
    try (InputStream in = Files.newInputStream(certificates)) {
      List<? extends Certificate> both = List.copyOf(reader.generateCertificates(in));
      issued.verify(both.getLast().getPublicKey());
    }

    Files.copy(folder.resolve("certs/ca.crt"), certificates, REPLACE_EXISTING);
    assertThat(run("cert issue 2 --host h --dir next").err())
        .hasLineCount(1)
        .contains("ca.key does not belong to a certificate in");
  }

  /// Nodes trust the earlier authority until all certificates are replaced.
  @Test
  void renewKeepsEarlierAuthorities() throws Exception {
    run("cert init");
    run("cert issue 1 --host h");
    Path certs = folder.resolve("certs");
    Files.move(certs.resolve("ca.crt"), certs.resolve("old.crt"));
    Files.move(certs.resolve("ca.key"), certs.resolve("old.key"));
    run("cert init");
    String certificate = Files.readString(certs.resolve("old.crt"));
    String key = Files.readString(certs.resolve("old.key"));
    String both = certificate + Files.readString(certs.resolve("ca.crt"));
    Files.writeString(certs.resolve("both.crt"), both);
    String node = Files.readString(certs.resolve("1.crt"));

    assertThat(run("cert renew").out()).containsPattern("(?m)^old +authority ");

    assertThat(certs.resolve("old.crt")).hasContent(certificate);
    assertThat(certs.resolve("old.key")).hasContent(key);
    assertThat(certs.resolve("both.crt")).hasContent(both);
    assertThat(Files.readString(certs.resolve("1.crt"))).isNotEqualTo(node);
    assertThat(run("cert renew old").err()).contains("there is no certificate 'old' to renew");
  }

  @Test
  void missingAuthorityIsNamed() {
    Run run = run("cert issue 1 --host h");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err())
        .hasLineCount(1)
        .contains("there is no file", "certs/ca.crt; give the folder of cluster.secret");
    assertThat(run("cert ls").err()).contains("make it with 'raftctl cert init'");
  }

  @Test
  void secretFileIsTheOnlyFileOfItsAuthority() throws Exception {
    assertThat(run("cert secret").code()).isEqualTo(ExitCode.DONE);

    assertThat(folder.resolve("certs").toFile().list())
        .containsOnly(".gitignore", "cluster.secret");
    assertThat(run("cert ls").out()).containsPattern("cluster.secret +authority");
    assertThat(run("cert ca").out()).startsWith("-----BEGIN CERTIFICATE").doesNotContain("KEY");
    assertThat(run("cert secret").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("cert init").code()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void certificatesComeFromTheSecretFileAfterItsReplacement() throws Exception {
    for (String command : List.of("cert init", "cert secret", "cert secret --dir new")) {
      assertThat(run(command).code()).isEqualTo(ExitCode.DONE);
    }
    Path secret = folder.resolve("certs/cluster.secret");
    Files.copy(folder.resolve("new/cluster.secret"), secret, StandardCopyOption.REPLACE_EXISTING);

    assertThat(run("cert issue --client ann").code()).isEqualTo(ExitCode.DONE);

    CertificateFactory reader = CertificateFactory.getInstance("X.509");
    var issued =
        reader.generateCertificate(
            new ByteArrayInputStream(Files.readAllBytes(folder.resolve("certs/ann.crt"))));
    var authority =
        reader.generateCertificate(
            new ByteArrayInputStream(run("cert ca --dir new").out().getBytes(UTF_8)));
    assertThatNoException().isThrownBy(() -> issued.verify(authority.getPublicKey()));
  }
}
