package io.raftctl.page;

/// The page that asks for an access token. It has no script.
public final class LoginPage {
  private LoginPage() {}

  /// @param problem the reason why the last token was refused, or an empty text
  public static String html(String problem) {
    String style = DataPage.resource("common.css");
    String policy =
        "default-src 'none'; base-uri 'none'; form-action 'self'; img-src data:; style-src '%s'"
            .formatted(DataPage.hash(style));
    return DataPage.resource("login/login.html")
        .replace("@POLICY@", policy)
        .replace("@STYLE@", style)
        .replace("@PROBLEM@", problem.replace("&", "&amp;").replace("<", "&lt;"));
  }
}
