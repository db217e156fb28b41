package io.raftctl.lab.page;

/// The page of a history without a counterexample. It has only the verdict.
public final class VerdictPage {
  private VerdictPage() {}

  /// @param title names the history
  public static String html(String title, String verdict) {
    return DataPage.plain(
        "<h1>%s</h1>\n<p>%s</p>".formatted(DataPage.escaped(title), DataPage.escaped(verdict)));
  }
}
