package io.raftctl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.GeneratedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A page of `docs/reference` whose tables a test generates. This command writes all of them:
///
/// ```
/// mvn -q -Dquick test -Dtest='*ReferenceTest' -Draftctl.reference=rewrite
/// ```
public final class ReferencePage {
  private final Path file;
  private String text;

  public ReferencePage(String name) throws IOException {
    file = Path.of(System.getProperty("raftctl.basedir", ""), "docs/reference", name);
    text = Files.readString(file);
  }

  public static String row(Object... cells) {
    StringBuilder row = new StringBuilder("|");
    for (Object cell : cells) {
      row.append(' ').append(cell.toString().replace("|", "\\|")).append(" |");
    }
    return row + "\n";
  }

  /// Replaces the rows of the table whose first columns have these titles.
  public ReferencePage table(String titles, List<String> rows) {
    String head = "(?m)^\\| " + Pattern.quote(titles) + " \\|.*\n\\|-.*\n";
    Matcher table = Pattern.compile(head + "((?:\\|.*\n)*)").matcher(text);
    assertThat(table.find()).as("%s has the table '%s'", file, titles).isTrue();
    assertThat(rows).isNotEmpty();
    text = text.substring(0, table.start(1)) + String.join("", rows) + text.substring(table.end());
    return this;
  }

  /// Replaces everything after the introduction.
  public ReferencePage sections(String generated) {
    text = text.split("\n## ", 2)[0] + generated;
    return this;
  }

  /// Fails if the file differs from the generated page.
  public void check() throws IOException {
    GeneratedFile.check(file, text, "raftctl.reference");
  }
}
