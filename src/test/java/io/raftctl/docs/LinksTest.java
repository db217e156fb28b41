package io.raftctl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Links between the documentation pages lead to existing files and headings. The pages that the
/// source names exist.
class LinksTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir", ""));
  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]*))?\\)");
  private static final Pattern PAGE = Pattern.compile("docs/[a-z/-]+\\.md");

  @Test
  void linksLeadToFilesAndHeadings() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files(".md", "README.md", "CHANGELOG.md", "docs", ".github")) {
      Matcher link = LINK.matcher(Files.readString(page));
      while (link.find()) {
        if (!link.group(1).contains(":") && !leadsSomewhere(page, link.group(1), link.group(2))) {
          broken.add(BASE.relativize(page) + ": " + link.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void pagesThatTheSourceNamesExist() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path file : files("", "src/main", "testing/src", "dist/docker", "proto", "pom.xml")) {
      Matcher page = PAGE.matcher(Files.readString(file));
      while (page.find()) {
        if (!Files.exists(BASE.resolve(page.group()))) {
          missing.add(BASE.relativize(file) + ": " + page.group());
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  private static List<Path> files(String ending, String... places) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String place : places) {
      try (Stream<Path> below = Files.walk(BASE.resolve(place))) {
        below
            .filter(it -> Files.isRegularFile(it) && it.toString().endsWith(ending))
            .forEach(files::add);
      }
    }
    assertThat(files).isNotEmpty();
    return files;
  }

  private static boolean leadsSomewhere(Path page, String file, String heading) throws IOException {
    Path target = file.isEmpty() ? page : page.resolveSibling(file);
    return Files.exists(target)
        && (heading == null
            || Files.readAllLines(target).stream()
                .filter(line -> line.startsWith("#"))
                .anyMatch(line -> anchor(line).equals(heading)));
  }

  /// The name that GitHub gives to a heading.
  private static String anchor(String heading) {
    return heading
        .replaceFirst("^#+ ", "")
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N} _-]", "")
        .replace(' ', '-');
  }
}
