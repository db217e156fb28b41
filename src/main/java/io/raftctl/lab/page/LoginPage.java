package io.raftctl.lab.page;

/// The page that asks for an access token. It has no script.
public final class LoginPage {
  private LoginPage() {}

  /// @param problem the reason why the last token was refused, or an empty text
  public static String html(String problem) {
    return DataPage.plain(
        DataPage.resource("login/login.html").replace("@PROBLEM@", DataPage.escaped(problem)));
  }
}
