package io.raftctl.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class PageOpenerTest {
  private static final URI ADDRESS = URI.create("http://127.0.0.1:9001");

  @TempDir Path folder;

  @Test
  void browserOfTheVariableGetsTheAddress() throws Exception {
    Path seen = folder.resolve("seen");
    Path program = folder.resolve("browser");
    Files.writeString(program, "#!/bin/sh\necho \"$@\" >" + seen + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

    new PageOpener(Map.of("BROWSER", "/no/such/program:" + program + " --new")).open(ADDRESS);

    assertThat(seen).hasContent("--new " + ADDRESS + "\n");

    new PageOpener(Map.of("BROWSER", program + " %s now")).open(ADDRESS);
    assertThat(seen).hasContent(ADDRESS + " now\n");
  }

  @Test
  void secretAddressIsInAPrivateFileAndNotOnTheCommandLine() throws Exception {
    Path seen = folder.resolve("seen");
    Path program = Files.writeString(folder.resolve("browser"), "printf %s \"$1\" >" + seen);

    new PageOpener(Map.of("BROWSER", "sh " + program, "HOME", folder.toString()))
        .open(ADDRESS.resolve("/secret/"));

    assertThat(seen).content().doesNotContain("secret/");
    Path page = Path.of(URI.create(Files.readString(seen)));
    assertThat(page).content().contains("url=" + ADDRESS + "/secret/");
    assertThat(Files.getPosixFilePermissions(page))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  @DisabledOnOs(OS.MAC) // The default browser would open.
  void addressIsNamedWithoutABrowser() {
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() ->
            new PageOpener(Map.of("BROWSER", "false")) // No DISPLAY.
                .open(ADDRESS))
        .satisfies(e ->
            assertThat(e.problem().hint())
                .contains("open " + ADDRESS, "ssh -L 9001:127.0.0.1:9001 HOST"));
  }

  /// A snap cannot read hidden folders of the home directory.
  @Test
  void pagesAreOutsideOfHiddenFolders() {
    assertThat(new PageOpener(Map.of("HOME", "/home/a")).folder())
        .isEqualTo(Path.of("/home/a/raftctl-pages"));
    assertThat(
            new PageOpener(Map.of("HOME", "/home/a", "XDG_STATE_HOME", "/home/a/.state")).folder())
        .isEqualTo(Path.of("/home/a/raftctl-pages"));
    assertThat(
            new PageOpener(Map.of("HOME", "/home/a", "XDG_STATE_HOME", "/home/a/state")).folder())
        .isEqualTo(Path.of("/home/a/state/raftctl/pages"));
  }
}
