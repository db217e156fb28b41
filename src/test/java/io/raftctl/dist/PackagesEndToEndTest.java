package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Installs the packages of `mvn -Pdist package`, where there is no Java. Without packages the
/// tests are skipped.
@LongRun
@Timeout(300)
@EndToEnd
class PackagesEndToEndTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));
  private static final Path PACKAGES = BASE.resolve("target/dist");

  /// Java refuses to start if the start-up cache does not fit, instead of doing without.
  private static final String CACHE_REQUIRED = "RAFTCTL_JAVA_OPTS=-XX:AOTMode=on ";

  /// The cluster has a name, because a detached cluster of the host may have the default one.
  private static final String SESSION =
      CACHE_REQUIRED
          + "raftctl local-cluster --name packaged -n 2 --tls --ephemeral <<'END'\n"
          + "put greeting hello --timeout 1m\n"
          + "get greeting --timeout 1m\n"
          + "END\n";

  @TempDir Path temp;

  @BeforeEach
  void requirePackages() {
    assumeTrue(
        Files.exists(PACKAGES.resolve("SHA256SUMS")), "no packages; mvn -Pdist package makes them");
  }

  private BareRoot bareRoot(String... programs) throws Exception {
    String missing = BareRoot.missing();
    assumeTrue(missing.isEmpty(), missing);
    return BareRoot.in(temp, programs);
  }

  /// The only package that matches.
  private static Path built(String pattern) throws IOException {
    var matcher = FileSystems.getDefault().getPathMatcher("glob:" + pattern);
    try (Stream<Path> files = Files.list(PACKAGES)) {
      List<Path> matching = files.filter(it -> matcher.matches(it.getFileName())).toList();
      assertThat(matching).as(pattern).hasSize(1);
      return matching.getFirst();
    }
  }

  private static String succeed(Order order) throws Exception {
    ProcessRun run = order.run();
    assertThat(run.exit()).as("%s%n%s%n%s", order.command(), run.out(), run.err()).isZero();
    return run.out();
  }

  private static void unpack(Path archive, Path folder) throws Exception {
    succeed(
        Order.of(
            folder, "tar", "-xzf", archive.toString(), "--strip-components=1", "--no-same-owner"));
  }

  @Test
  void archiveRunsWithoutJavaAndWithoutWriting() throws Exception {
    BareRoot root = bareRoot();
    unpack(built("raftctl-*-linux-*.tar.gz"), root.inside("/opt"));
    Files.createSymbolicLink(root.inside("/usr/bin/raftctl"), Path.of("/opt/bin/raftctl"));

    assertThat(succeed(root.script(CACHE_REQUIRED + "raftctl --version"))).startsWith("raftctl ");
    assertThat(succeed(root.script(CACHE_REQUIRED + "raftctl get --tls-ca=file --help")))
        .startsWith("Print the value");
    assertThat(succeed(root.script(SESSION))).isEqualTo("OK\nhello\n");
    assertThat(root.inside("/root/.cache")).doesNotExist();
  }

  @Test
  void eachLinkOfTheInstalledManualLeadsToAFile() throws Exception {
    unpack(built("raftctl-*-java25.tar.gz"), temp);
    Pattern link = Pattern.compile("\\]\\((?![a-z]+://)([^)#]+)");

    try (Stream<Path> files = Files.walk(temp.resolve("share/doc/raftctl"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".md")))
          .isNotEmpty()
          .allSatisfy(page ->
              link.matcher(Files.readString(page))
                  .results()
                  .forEach(it -> assertThat(page.resolveSibling(it.group(1))).exists()));
    }
  }

  @Test
  void archiveHasThePagesThatTheHelpNames() throws Exception {
    unpack(built("raftctl-*-java25.tar.gz"), temp);

    List<String> pages =
        Pattern.compile("docs/[a-z/-]+\\.md")
            .matcher(
                succeed(Order.of(temp, "grep", "-rh", "docs/", "share/man")).replace("\\-", "-"))
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(pages)
        .isNotEmpty()
        .allSatisfy(page -> assertThat(temp.resolve("share/doc/raftctl/" + page)).exists());
  }

  @Test
  void debianPackageIsInstalledRemovedAndPurged() throws Exception {
    BareRoot root =
        bareRoot(
            "/usr/bin/chown",
            "/usr/bin/getent",
            "/usr/bin/install",
            "/usr/bin/rm",
            "/usr/sbin/useradd",
            "/usr/sbin/userdel");
    Files.createDirectories(root.inside("/var/lib/dpkg/info"));
    Files.createDirectories(root.inside("/var/lib/dpkg/updates"));
    for (String file : List.of("/var/lib/dpkg/status", "/etc/passwd", "/etc/group")) {
      Files.createFile(root.inside(file));
    }
    Path settings = root.inside("/etc/default/raftctl");
    Path data = root.inside("/var/lib/raftctl/1");

    dpkg("--install", built("raftctl_*.deb").toString());
    assertThat(succeed(root.script(SESSION))).isEqualTo("OK\nhello\n");
    assertThat(root.inside("/root/.cache")).doesNotExist();
    assertThat(Files.readString(root.inside("/etc/passwd")))
        .matches("raftctl:.:\\d+:\\d+::/var/lib/raftctl:/usr/sbin/nologin\n");
    assertThat(root.inside("/usr/lib/systemd/system/raftctl@.service")).exists();
    Files.createDirectory(data);
    Path enabled = root.inside("/etc/systemd/system/multi-user.target.wants/raftctl@1.service");
    Files.createDirectories(enabled.getParent());
    Files.createFile(enabled);
    Path key = root.inside("/etc/raftctl/1.key");
    Files.createDirectories(key.getParent());
    Files.createFile(key);

    Path backups = Files.createDirectory(root.inside("/var/lib/raftctl-backups"));
    List<Path> kept = List.of(backups, Files.createFile(backups.resolve("backup.snap")));
    for (Path file : kept) {
      Files.setAttribute(file, "unix:uid", Files.getAttribute(data.getParent(), "unix:uid"));
    }

    dpkg("--remove", "raftctl");
    assertThat(root.inside("/usr/lib/raftctl")).doesNotExist();
    assertThat(data).exists();
    assertThat(settings).exists();
    assertThat(enabled).exists();
    assertThat(key).exists();

    dpkg("--purge", "raftctl");
    assertThat(data.getParent()).doesNotExist();
    assertThat(settings).doesNotExist();
    assertThat(enabled).doesNotExist();
    assertThat(key.getParent()).doesNotExist();
    assertThat(root.inside("/etc/passwd")).isEmptyFile();
    for (Path file : kept) {
      assertThat(Files.getAttribute(file, "unix:uid")).as("the owner of %s", file).isEqualTo(0);
    }
  }

  /// The host's dpkg works on the bare root. Its database is empty, so that it knows no
  /// dependencies.
  private void dpkg(String action, String argument) throws Exception {
    succeed(
        Order.of(temp, "dpkg", "--root=" + temp, "--force-depends", action, argument)
            .with("PATH", "/usr/sbin:/usr/bin:/sbin:/bin"));
  }

  /// The Dockerfile adds the archive that includes a Java runtime.
  @Test
  void imageFindsTheArchive() throws Exception {
    Matcher added =
        Pattern.compile("(?m)^ADD (\\S+) /opt/$")
            .matcher(Files.readString(BASE.resolve("dist/docker/Dockerfile")));
    assertThat(added.find()).isTrue();
    assertThat(built(added.group(1))).isEqualTo(built("raftctl-*-linux-*.tar.gz"));
  }

  @Test
  void archiveWithoutJavaRunsOnTheJavaOfTheHost() throws Exception {
    unpack(built("raftctl-*-java25.tar.gz"), temp);
    assertThat(temp.resolve("lib/raftctl/runtime")).doesNotExist();
    Order version = Order.of(temp, temp.resolve("bin/raftctl").toString(), "--version");
    InstalledLauncher.assertPrintsVersion(InstalledLauncher.inCleanEnvironment(version).run());
  }

  /// Otherwise two builds of a commit would differ.
  @Test
  void archivedFilesHaveFixedTimesAndOwners() throws Exception {
    String archive = built("raftctl-*-java25.tar.gz").toString();
    assertThat(succeed(Order.of(temp, "tar", "--full-time", "--utc", "-tvf", archive)).lines())
        .hasSizeGreaterThan(30)
        .allMatch(line -> line.matches("\\S+ 0/0 +\\d+ 2026-01-01 00:00:00 raftctl-.*"));
  }

  @Test
  void checksumsCoverAllPackages() throws Exception {
    assertThat(succeed(Order.of(PACKAGES, "sha256sum", "--check", "SHA256SUMS")).lines())
        .hasSize(3)
        .allMatch(line -> line.endsWith(": OK"));
  }

  @Test
  void licencesCoverEachLibraryOfTheJar() throws Exception {
    String licences = Files.readString(BASE.resolve("dist/third-party-licenses.txt"));
    try (JarFile jar = new JarFile(InstalledLauncher.JAR.toFile())) {
      assertThat(
              jar.stream()
                  .map(entry -> entry.getName().replaceFirst("^META-INF/versions/\\d+/", ""))
                  .filter(name -> name.endsWith(".class") && !name.startsWith("io/raftctl/"))
                  .map(name -> name.replaceFirst("^(\\w+(/\\w+(?=/))?).*", "$1").replace('/', '.'))
                  .distinct())
          .hasSizeGreaterThan(10)
          .allMatch(licences::contains);
    }
  }
}
