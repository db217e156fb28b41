package io.raftctl.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `dist/install` in a clone whose program is a short script. [PackagesEndToEndTest] tries the
/// real program with the same files.
@EndToEnd
@LongRun
class InstallEndToEndTest {
  private static final Path INSTALL =
      Path.of(System.getProperty("raftctl.basedir"), "dist", "install");

  @TempDir Path temp;
  private Path home;

  @BeforeEach
  void writeClone() throws IOException {
    home = Files.createDirectory(temp.resolve("a home"));
    Files.createDirectories(temp.resolve("clone/dist"));
    Files.copy(INSTALL, temp.resolve("clone/dist/install"));
    writeTree("1", "share/man/man1/raftctl.1");
  }

  /// @param page a file that only this version has
  private void writeTree(String version, String page) throws IOException {
    InstalledLauncher.program(
        temp.resolve("clone/dist/make-tree"),
        """
        mkdir -p "$1/bin" "$1/lib/raftctl" "$1/$(dirname %2$s)" && cd "$1" && touch %2$s
        printf '#!/bin/sh\\necho raftctl %1$s\\n' >lib/raftctl/raftctl
        chmod +x lib/raftctl/raftctl && ln -s ../lib/raftctl/raftctl bin/raftctl
        """
            .formatted(version, page));
  }

  private ProcessRun install(String... options) throws Exception {
    String[] line = InstalledLauncher.command(temp + "/clone/dist/install", options);
    return Order.of(temp, line).with("HOME", home.toString()).run();
  }

  private List<String> filesAtHome() throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files.map(file -> home.relativize(file).toString()).sorted().toList();
    }
  }

  @Test
  void uninstallLeavesTheHomeAsItWas() throws Exception {
    for (String other : List.of("", ".local/share/man/man1", ".local/bin")) {
      Files.createDirectories(home.resolve(other));
      Files.writeString(home.resolve(other).resolve("other"), "mine");
      List<String> before = filesAtHome();

      ProcessRun run = install();
      run.assertExit(0);
      assertThat(run.out()).startsWith("raftctl 1 is installed: " + home + "/.local/bin/raftctl\n");
      ProcessRun program = Order.of(temp, home + "/.local/bin/raftctl").run();
      assertThat(program.out()).isEqualTo("raftctl 1\n");

      install("--uninstall").assertExit(0);
      assertThat(filesAtHome()).isEqualTo(before);
    }
  }

  @Test
  void newVersionReplacesTheOld() throws Exception {
    install("--prefix", "a home/tools");
    writeTree("2", "share/man/man1/raftctl-new.1");
    assertThat(install("--prefix", "a home/tools").out()).startsWith("raftctl 2 is installed");
    assertThat(filesAtHome())
        .contains("tools/share/man/man1/raftctl-new.1")
        .doesNotContain("tools/share/man/man1/raftctl.1");

    install("--prefix=a home/tools", "--uninstall").assertExit(0);
    assertThat(filesAtHome()).containsExactly("");
  }

  @Test
  void oldVersionStaysIfTheNewOneCannotBeInstalled() throws Exception {
    install().assertExit(0);
    Path mine = home.resolve(".local/share/man/man1/raftctl-new.1");
    Files.writeString(mine, "mine");
    writeTree("2", "share/man/man1/raftctl-new.1");

    install().assertExit(6);

    assertThat(mine).hasContent("mine");
    ProcessRun program = Order.of(temp, home + "/.local/bin/raftctl").run();
    assertThat(program.out()).isEqualTo("raftctl 1\n");
  }

  @Test
  void fileOfSomebodyElseIsKept() throws Exception {
    Path mine = home.resolve(".local/share/man/man1/raftctl.1");
    Files.createDirectories(mine.getParent());
    Files.writeString(mine, "mine");
    ProcessRun run = install();
    run.assertExit(6);
    assertThat(run.err())
        .endsWith(
            "raftctl: %s is not from an installation: delete it, or choose another --prefix\n"
                .formatted(mine));
    assertThat(mine).hasContent("mine");
    assertThat(home.resolve(".local/bin")).doesNotExist();
  }

  @Test
  void wrongUsageIsRefused() throws Exception {
    install("--prefx").assertExit(2);
    install("--prefix").assertExit(2);
    install("--uninstall").assertExit(1);
    assertThat(filesAtHome()).containsExactly("");
  }
}
