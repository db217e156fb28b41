package io.raftctl.cli.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftctl.testing.NeedsRoot;
import io.raftctl.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageFileTest {
  @TempDir private Path folder;

  @Test
  void linkToAPageStaysALink() throws IOException {
    Path page = Files.writeString(folder.resolve("page.html"), "before");
    Path link = Files.createSymbolicLink(folder.resolve("link.html"), page);

    PageFile.write(link, "after");

    assertThat(link).isSymbolicLink();
    assertThat(page).hasContent("after");
    assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
  }

  @Test
  void linkToAMissingPageStaysALink() throws IOException {
    Path folder = Files.createDirectory(this.folder.resolve("pages"));
    Path link = Files.createSymbolicLink(this.folder.resolve("link"), Path.of("pages/page.html"));

    PageFile.write(link, "first");

    assertThat(link).isSymbolicLink();
    assertThat(folder.resolve("page.html")).hasContent("first");
  }

  @Test
  @NeedsRoot
  void fullDiskLeavesTheEarlierPage() throws Exception {
    String missing = SmallDisk.missing(folder);
    assumeTrue(missing.isEmpty(), missing);
    try (SmallDisk disk = SmallDisk.on(folder, 1)) {
      Path page = folder.resolve("page.html");
      PageFile.write(page, "before");
      disk.fill();

      assertThatThrownBy(() -> PageFile.write(page, "after ".repeat(10_000)))
          .hasMessageContaining("No space left");
      assertThat(page).hasContent("before");
      assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
    }
  }
}
